package io.raftlock.server.memory;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.net.ClientListener;
import io.raftlock.server.net.ConnectedSessions;
import io.raftlock.server.net.FrontEnd;
import io.raftlock.server.net.StateLimit;
import io.raftlock.server.session.ClusterClock;
import io.raftlock.server.session.LeaderTime;
import io.raftlock.server.session.SessionTicker;
import io.raftlock.server.session.TickLoop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * A cluster of one node that keeps everything in memory, for tests of programs that use locks.
 * Clients connect to it as to any other, and its locks and sessions behave alike. It fails when a
 * test says so.
 *
 * <p>One thread, that of the {@link TickLoop}, owns all its parts but the connections. Each method
 * returns when the change has been made.
 *
 * <p>It needs no library that the client does not need, so that it can run beside any program.
 */
public final class MemoryNode implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryNode.class);
    private static final int FIRST_PORT = 15_000;
    private static final int AFTER_LAST_PORT = 32_000;
    private static final int TRIES = 100;
    private static final int MAX_CONNECTIONS = 10_000;
    private static final long CALL_SECONDS = 10;
    private static final int MAX_EXPIRING = 512;

    private final ClientListener listener = new ClientListener(MAX_CONNECTIONS, null);
    private final ClusterClock clock = new ClusterClock();
    private final TickLoop loop =
            new TickLoop(failure -> LOG.error("the node in memory has failed", failure));
    private final String address;
    private final MemoryLog log;
    private final SessionTicker ticker;
    private final FrontEnd frontEnd;

    /**
     * Starts a node on a free port of the loopback interface. It serves clients when this returns.
     *
     * @throws IOException if no port is free
     */
    public MemoryNode() throws IOException {
        address = "127.0.0.1:" + bind(listener);
        log = new MemoryLog(loop, clock, address, new Events());
        LeaderTime time = new LeaderTime(System.nanoTime());
        ConnectedSessions sessions = new ConnectedSessions(time);
        ticker = new SessionTicker(log, sessions, clock, time, loop, System.nanoTime());
        MemoryFacts facts = new MemoryFacts(address, log);
        frontEnd =
                new FrontEnd(
                        facts,
                        facts,
                        log,
                        clock,
                        time,
                        sessions,
                        ticker::keepAlive,
                        StateLimit.ofSharedHeap());
        loop.start(now -> Math.min(log.turn(now), ticker.turn(now)));
        restart();
        listener.open(frontEnd);
    }

    private static int bind(ClientListener listener) throws IOException {
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        IOException last = new IOException("no port tried");
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, AFTER_LAST_PORT);
            try {
                listener.bind(new InetSocketAddress(loopback, port));
                return port;
            } catch (IOException inUse) {
                last = inUse;
            }
        }
        listener.close();
        throw last;
    }

    /** Returns where clients reach the node, as {@code host:port}. */
    public String address() {
        return address;
    }

    /** Serves nobody until {@link #restart}, like a cluster without a majority. */
    public void stop() {
        run(this::follow);
    }

    /** Serves clients again. Sessions and locks are still there, and a delay ends. */
    public void restart() {
        run(
                () -> {
                    follow();
                    lead();
                });
    }

    /** Each change that a client asks for takes effect that much later, until a restart. */
    public void delay(Duration by) {
        run(() -> log.delay(by));
    }

    /**
     * The next change that a client asks for takes effect, but the node stops before it answers.
     */
    public void stopBeforeNextAnswer() {
        run(log::loseNextAnswer);
    }

    /**
     * Ends a session as if its client had not been heard for too long.
     *
     * @return whether it was open
     */
    public boolean endSession(SessionId session) {
        return await(
                CompletableFuture.supplyAsync(
                        () -> {
                            Optional<Long> last = log.read(state -> state.lastCommand(session));
                            last.ifPresent(
                                    command -> apply(new Command.ExpireSession(session, command)));
                            return last.isPresent();
                        },
                        loop));
    }

    /** Moves the cluster clock on, which ends holds whose time is over then, but no sessions. */
    public void advance(Duration time) {
        run(
                () -> {
                    long nowNanos = System.nanoTime();
                    long millis = clock.millis(nowNanos) + time.toMillis();
                    clock.start(log.leadership().term(), millis, nowNanos);
                    if (!log.isLeading()) {
                        clock.stop(nowNanos);
                    }
                    List<Command.ExpireHold> overdue = overdueHolds(millis);
                    while (!overdue.isEmpty()) {
                        overdue.forEach(this::apply);
                        overdue = overdueHolds(millis);
                    }
                });
    }

    private List<Command.ExpireHold> overdueHolds(long clockMillis) {
        return log.read(state -> state.overdueHolds(clockMillis, MAX_EXPIRING));
    }

    /** Ends the node and frees its port. */
    @Override
    public void close() {
        listener.close();
        loop.close();
    }

    private void run(Runnable change) {
        await(CompletableFuture.runAsync(change, loop));
    }

    private static <T> T await(CompletableFuture<T> change) {
        return change.orTimeout(CALL_SECONDS, TimeUnit.SECONDS).join();
    }

    // -- the node's thread

    private void lead() {
        log.lead();
        Snapshot state = log.read(LockStateMachine::snapshot);
        long term = log.leadership().term();
        clock.start(term, state.clockMillis(), System.nanoTime());
        ticker.lead(term, state.sessions(), System.nanoTime());
        frontEnd.leaderHeard();
    }

    private void follow() {
        if (log.isLeading()) {
            log.follow();
            clock.stop(System.nanoTime());
            ticker.follow();
            frontEnd.leaderStopped();
        }
    }

    private void apply(Command command) {
        tell(log.apply(List.of(command)));
    }

    private void tell(Applied applied) {
        applied.notices().forEach(this::passOn);
        frontEnd.flush();
    }

    private void passOn(Notice notice) {
        switch (notice.kind()) {
            case SESSION_STARTED -> {
                Notice.SessionStarted started = (Notice.SessionStarted) notice;
                ticker.sessionStarted(started.session(), started.ttlMillis(), System.nanoTime());
            }
            case SESSION_ENDED -> ticker.sessionEnded(notice.session());
            case WAITER_GRANTED, WAITER_REFUSED, HOLD_ENDED, HOLD_RECALLED -> {}
        }
        frontEnd.tell(notice);
    }

    private final class Events implements MemoryLog.Listener {
        @Override
        public void applied(Applied applied) {
            tell(applied);
        }

        @Override
        public void answerLost() {
            follow();
        }
    }
}
