package io.raftlock.test;

import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionListener;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.memory.MemoryNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A cluster that starts instantly and lets a test inject failures. Its locks and sessions behave
 * like those of a real node, but are kept only in memory.
 *
 * <pre>{@code
 * try (InMemoryCluster cluster = new InMemoryCluster()) {
 *     RaftLockClient client = cluster.newClient();
 *     LockGrant grant = client.lock("orders/42").acquire();
 *     cluster.endSession(client);
 *     assertFalse(grant.isHeld());
 * }
 * }</pre>
 */
public final class InMemoryCluster extends TestCluster {
    private static final long LOSS_SECONDS = 10;

    private final MemoryNode node;

    /** Starts a cluster. */
    public InMemoryCluster() {
        this(start());
    }

    private InMemoryCluster(MemoryNode node) {
        super(new InMemoryTestNode(node));
        this.node = node;
    }

    private static MemoryNode start() {
        try {
            return new MemoryNode();
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot allocate a port for a test node", failure);
        }
    }

    /**
     * Ends the client's session as if it had expired. The client has lost all its locks, and knows
     * it, when this returns.
     *
     * @throws IllegalStateException if it has no session; its first lock opens one
     */
    public void endSession(RaftLockClient client) {
        requireOpen();
        CountDownLatch lost = new CountDownLatch(1);
        SessionListener listener =
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        lost.countDown();
                    }
                };
        client.addSessionListener(listener);
        try {
            SessionId session = client.sessionId().orElse(null);
            if (session == null || !node.endSession(session)) {
                throw new IllegalStateException(
                        "the client has no session in this cluster: let it acquire a lock first");
            }
            if (!lost.await(LOSS_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(
                        "the client has not noticed the end of its session: is the cluster"
                                + " stopped?");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            client.removeSessionListener(listener);
        }
    }

    /**
     * Lets the next acquire, release or other change take effect, and stops the cluster before it
     * responds. The client therefore cannot know the outcome until {@link #restart}.
     */
    public void stopBeforeNextAnswer() {
        disturb(node::stopBeforeNextAnswer);
    }

    /**
     * Delays each acquire, release and other change by the given time, until {@link #restart}.
     *
     * @param by less than a sixth of the clients' {@code sessionTtl}, after which they would
     *     consider the node dead
     */
    public void delay(Duration by) {
        disturb(() -> node.delay(by));
    }

    /**
     * Advances the cluster's clock. This expires whatever has a time limit: {@code maxHold}, {@code
     * minHold} and detached holds. Sessions stay open.
     */
    public void advance(Duration time) {
        requireOpen();
        node.advance(time);
    }

    private record InMemoryTestNode(MemoryNode node) implements TestNode {
        @Override
        public String address() {
            return node.address();
        }

        @Override
        public void stop() {
            node.stop();
        }

        @Override
        public void restart() {
            node.raiseTokens();
            node.restart();
        }

        @Override
        public void raiseTokens() {
            node.raiseTokens();
        }

        @Override
        public void close() {
            node.close();
        }
    }
}
