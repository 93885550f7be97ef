package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import java.time.Duration;

/**
 * Injects faults into the links between nodes, for tests: it decides for each message whether it is
 * lost or delayed. Called on I/O threads, so it must neither block nor throw.
 *
 * <p>The node that opened a connection injects the faults in both directions: before it writes a
 * request, and before it handles a response. Only that node knows both endpoints, since an accepted
 * socket does not identify the peer. Dropping a response on arrival has the same effect as losing
 * it in transit.
 */
@FunctionalInterface
public interface LinkFaults {
    LinkFaults NONE = (from, to, message) -> Fate.DELIVERED;

    /** Decides whether the message is delivered, delayed or lost. */
    Fate fateOf(Endpoint from, Endpoint to, RaftMessage message);

    /** What happens to a message. The delay applies only if it is not lost. */
    record Fate(boolean lost, Duration delay) {
        public static final Fate DELIVERED = new Fate(false, Duration.ZERO);
        public static final Fate LOST = new Fate(true, Duration.ZERO);

        public static Fate delayed(Duration delay) {
            return new Fate(false, delay);
        }
    }
}
