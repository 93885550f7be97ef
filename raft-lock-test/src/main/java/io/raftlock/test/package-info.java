/**
 * Clusters for tests of applications that use locks. Start with {@link
 * io.raftlock.test.RaftLockTest} if you use JUnit, and with {@link io.raftlock.test.TestCluster}
 * otherwise.
 */
@NullMarked
package io.raftlock.test;

import org.jspecify.annotations.NullMarked;
