package io.raftlock.server.memory;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.net.ClientListener;
import io.raftlock.server.net.LockService;
import io.raftlock.server.net.StateLimit;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.session.TickLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A single-node, in-memory cluster for testing programs that use locks. Clients connect to it as to
 * a real cluster, and locks and sessions behave the same. Tests can inject failures.
 *
 * <p>The {@link TickLoop} thread owns everything except the connections. Each method blocks until
 * its change has taken effect.
 *
 * <p>This class has no dependencies beyond those of the client library, so that it can run inside
 * any program.
 */
public final class MemoryNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryNode.class);
    private static final int FIRST_PORT = 15_000;
    private static final int END_PORT_EXCLUSIVE = 32_000;
    private static final int MAX_BIND_ATTEMPTS = 100;
    private static final int MAX_CONNECTIONS = 10_000;
    private static final long CALL_TIMEOUT_SECONDS = 10;
    private static final int EXPIRY_BATCH_SIZE = 512;

    private final ClientListener listener = new ClientListener(MAX_CONNECTIONS, null);
    private final NodeClock clock = new NodeClock(System::nanoTime);
    private final TickLoop loop =
            new TickLoop(failure -> LOG.error("the in-memory node has failed", failure));
    private final ClockedIndexes indexes = new ClockedIndexes(Instant::now, System::nanoTime);
    private final String address;
    private final MemoryLog log;

    /**
     * Starts a node on a free port of the loopback interface. The node is ready on return.
     *
     * @throws IOException if no port is free
     */
    public MemoryNode() throws IOException {
        address = "127.0.0.1:" + bind(listener);
        log = new MemoryLog(loop, clock::nanos, address, indexes);
        MemoryFacts facts = new MemoryFacts(address, log);
        LockService service =
                new LockService(facts, facts, log, clock, loop, StateLimit.ofSharedHeap());
        log.start(service, clock::clusterMillis);
        // Each turn() runs the work that is due, and returns the delay until more is due.
        loop.start(now -> Math.min(log.turn(now), service.turn(now)));
        restart();
        listener.open(service.frontEnd());
    }

    private static int bind(ClientListener listener) throws IOException {
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        IOException lastFailure = new IOException("no port tried");
        for (int i = 0; i < MAX_BIND_ATTEMPTS; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, END_PORT_EXCLUSIVE);
            try {
                listener.bind(new InetSocketAddress(loopback, port));
                return port;
            } catch (IOException inUse) {
                lastFailure = inUse;
            }
        }
        listener.close();
        throw lastFailure;
    }

    /** Returns where clients reach the node, as {@code host:port}. */
    public String address() {
        return address;
    }

    /** Stops serving until {@link #restart}, like a cluster without a majority. */
    public void stop() {
        run(log::follow);
    }

    /** Resumes serving. Sessions and locks are preserved, and any delay is cleared. */
    public void restart() {
        run(log::lead);
    }

    /**
     * Raises future fencing tokens above every token that any cluster has issued so far. The node
     * also does this at startup.
     */
    public void raiseTokens() {
        run(indexes::skipToClock);
    }

    /** Delays each client command by the given duration, until the next restart. */
    public void delay(Duration duration) {
        run(() -> log.delay(duration));
    }

    /** Makes the node stop after applying the next client command, but before responding. */
    public void stopBeforeNextAnswer() {
        run(log::loseNextAnswer);
    }

    /**
     * Ends a session as if its client had been silent for too long.
     *
     * @return whether the session was open
     */
    public boolean endSession(SessionId session) {
        return await(CompletableFuture.supplyAsync(() -> log.expire(session), loop));
    }

    /**
     * Advances the cluster clock, and expires the holds whose time limit has passed. Sessions are
     * unaffected.
     */
    public void advance(Duration time) {
        run(
                () -> {
                    long nowNanos = clock.nanos();
                    long millis = clock.cluster().millis(nowNanos) + time.toMillis();
                    clock.cluster().start(log.leadership().term(), millis, nowNanos);
                    if (!log.isLeading()) {
                        clock.cluster().stop(nowNanos);
                    }
                    List<Command.ExpireHold> overdue = overdueHolds(millis);
                    while (!overdue.isEmpty()) {
                        overdue.forEach(log::apply);
                        overdue = overdueHolds(millis);
                    }
                });
    }

    private List<Command.ExpireHold> overdueHolds(long clockMillis) {
        return log.read(state -> state.overdueHolds(clockMillis, EXPIRY_BATCH_SIZE));
    }

    /** Stops the node and frees its port. */
    @Override
    public void close() {
        listener.close();
        loop.close();
    }

    private void run(Runnable change) {
        await(CompletableFuture.runAsync(change, loop));
    }

    private static <T> T await(CompletableFuture<T> change) {
        return change.orTimeout(CALL_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }
}
