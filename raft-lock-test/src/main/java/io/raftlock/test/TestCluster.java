package io.raftlock.test;

import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionState;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A cluster for tests: one real node in this process, on free ports of the loopback interface and
 * with its own copies of its libraries.
 *
 * <pre>{@code
 * try (TestCluster cluster = new TestCluster()) {
 *     RaftLockClient client = cluster.newClient();
 *     client.lock("orders/42").run(() -> work());
 * }
 * }</pre>
 *
 * <p>After each start or restart, it issues higher fencing tokens than any earlier test cluster on
 * this machine, so tests can share a database that keeps its fences.
 *
 * <p>Its data is in a temporary directory, which {@link #close} deletes. Safe for use by several
 * threads.
 */
public sealed class TestCluster implements AutoCloseable permits InMemoryCluster {
    /** Counts how often a cluster in this JVM has raised its tokens above those of all others. */
    private static final AtomicLong RAISES = new AtomicLong();

    private final TestNode node;
    private final List<RaftLockClient> clients = new ArrayList<>();
    private long lastRaise = RAISES.incrementAndGet();
    private boolean isDisturbed;
    private boolean isClosed;

    /** Starts a cluster. */
    public TestCluster() {
        this(new EmbeddedTestNode());
    }

    TestCluster(TestNode node) {
        this.node = node;
    }

    /** Starts a cluster of the type that {@link RaftLockTest#value} names. */
    static TestCluster start(Class<? extends TestCluster> type) {
        return type == InMemoryCluster.class ? new InMemoryCluster() : new TestCluster();
    }

    /**
     * Returns the address for {@code RaftLockClient.builder().endpoints} or the property {@code
     * raft-lock.endpoints}. It does not change.
     */
    public final String endpoints() {
        return node.address();
    }

    /**
     * Returns a new client with default options, which is closed with the cluster at the latest.
     * Two clients are like two applications: they exclude each other.
     */
    public final synchronized RaftLockClient newClient() {
        requireOpen();
        RaftLockClient client = RaftLockClient.builder().endpoints(endpoints()).build();
        clients.removeIf(each -> each.sessionState() == SessionState.CLOSED);
        clients.add(client);
        return client;
    }

    /** Stops the cluster from responding until {@link #restart}. */
    public final synchronized void stop() {
        requireOpen();
        isDisturbed = true;
        node.stop();
    }

    /**
     * Starts the cluster, or stops it and starts it again. Sessions and locks are still there, but
     * clients give up their locks in an outage that is longer than their {@code sessionTtl}.
     */
    public final synchronized void restart() {
        requireOpen();
        node.restart();
        lastRaise = RAISES.incrementAndGet();
        isDisturbed = false;
    }

    /** Raises the tokens if another cluster has issued higher ones, unless a fault is in effect. */
    final synchronized void raiseTokensIfOvertaken() {
        if (lastRaise != RAISES.get() && !isDisturbed && !isClosed) {
            node.raiseTokens();
            lastRaise = RAISES.incrementAndGet();
        }
    }

    /** Ends what a test has done to the cluster. */
    final synchronized void recover() {
        if (isDisturbed && !isClosed) {
            restart();
        }
    }

    /** Makes the cluster fail in a way that {@link #restart} ends. */
    final synchronized void disturb(Runnable fault) {
        requireOpen();
        isDisturbed = true;
        fault.run();
    }

    /** Fails with a clear message, where calls to the node would wait in vain. */
    final synchronized void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the test cluster is closed");
        }
    }

    /**
     * Closes the clients that it has created, and stops the cluster. A second call does nothing.
     */
    @Override
    public final synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            // Each may take two seconds if the cluster is stopped.
            clients.parallelStream().forEach(client -> client.close(Duration.ZERO));
            node.close();
        }
    }
}
