package io.raftlock.spring.boot;

import io.raftlock.harness.host.Await;
import io.raftlock.test.TestCluster;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * One node for all tests of this process, with which it ends. Test classes close their contexts
 * with {@code @DirtiesContext}: at exit, each cached client would wait two seconds for the stopped
 * node.
 */
final class TestNode {
    private static final Duration BOUND = Duration.ofMinutes(1);
    private static final TestCluster CLUSTER = new TestCluster();

    private TestNode() {}

    static String endpoint() {
        return CLUSTER.endpoints();
    }

    /** Returns the property that a program needs. */
    static String property() {
        return "raft-lock.endpoints=" + endpoint();
    }

    /** Stops the node until it is so, and starts it again. */
    static void stopUntil(BooleanSupplier condition) {
        CLUSTER.stop();
        try {
            Await.until("the client has noticed", BOUND, condition);
        } finally {
            CLUSTER.restart();
        }
    }
}
