package io.raftlock.bench.failover;

/**
 * What one fault cost the clients.
 *
 * @param seconds the longest time between two grants of one client
 * @param sessionsLost of etcd, leases
 */
record Outage(double seconds, int sessionsLost) {}
