package io.raftlock.test;

/**
 * The use of a cluster by a test class or an application context.
 *
 * @param release ends this use, and closes the cluster if it was the last one; to be run once
 */
record ClusterLease(TestCluster cluster, Runnable release) {}
