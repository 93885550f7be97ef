package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;

import java.time.Duration;

/**
 * Injects faults into the links between nodes, for tests: it decides for each message whether it is
 * lost or delayed. Called on I/O threads, so it must neither block nor throw.
 *
 * <p>The caller's side decides for both directions: for a request before it is written, for a
 * response before it is passed on. Only the caller knows both ends, since a socket does not tell
 * which peer has connected. It makes no difference whether a message is lost early or late.
 */
@FunctionalInterface
public interface LinkFaults {
    LinkFaults NONE = (from, to, message) -> Fate.DELIVERED;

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
