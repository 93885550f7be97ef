package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.springframework.beans.factory.ObjectProvider;

import java.time.Duration;
import java.util.function.BiConsumer;

/** What the health indicators of all versions of Spring Boot report. */
final class ClusterHealth {
    static final String FAILURE = "the lock cluster does not serve this application";

    /** Bridges a change of leader. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private ClusterHealth() {}

    /**
     * Asks the cluster whether it serves. The session is a detail: there is none before the first
     * lock, and after a loss the next lock opens another.
     *
     * @param node inside this program, if there is one; a detail too, since others may serve
     * @throws io.raftlock.client.ClusterUnavailableException if it does not
     */
    static void check(
            RaftLockClient client,
            ObjectProvider<NodeInProgram> node,
            BiConsumer<String, Object> details) {
        details.accept("client", client.toString());
        details.accept("session", client.sessionState());
        node.ifAvailable(present -> details.accept("node", present.status()));
        Duration unused = client.ping(TIMEOUT);
    }
}
