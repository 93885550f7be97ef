package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Tickets;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Tells the next waiter of its grant as soon as the holder's release has arrived, and keeps queries
 * from seeing the state before that release. Only the holder can state a release, and it never
 * becomes false, so even a deposed leader may act on it: see {@link Tickets}. For use by any
 * thread; the releases are guarded by reads of the state.
 */
final class EarlyGrants {
    /** How long a query waits for a release that may never be committed. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long LONGEST_POLL_MILLIS = 32;

    private final ReplicatedLog log;
    private final ConnectedSessions sessions;
    private final NodeClock clock;
    private final Map<LockName, Chain> chains = new LinkedHashMap<>();

    /** The number of proposed commands of operators, which may end sessions or change users. */
    private final AtomicInteger suspensions = new AtomicInteger();

    /** Whether anybody waits for any lock. If not, releases need no read of the state. */
    private volatile boolean hasWaiters;

    /** The end of the wait for releases that an earlier leader or the engine has dropped. */
    private volatile long doubtEndNanos;

    /**
     * A release that has arrived and is not applied yet.
     *
     * @param isDropped whether it has failed to enter the log, so that its client must resend it
     */
    private record Received(Request.Release release, long nanos, boolean isDropped) {
        /** Whether queries may have stopped waiting for it. */
        boolean isOverdue(long nowNanos) {
            return isDropped || nowNanos - nanos >= PATIENCE_NANOS;
        }
    }

    /** The received releases of one lock, and the last ticket that was announced. */
    private static final class Chain {
        final NavigableMap<Claim, Received> releases = new TreeMap<>(Claim.ORDER);
        long lastAnnounced;
    }

    EarlyGrants(ReplicatedLog log, ConnectedSessions sessions, NodeClock clock) {
        this.log = log;
        this.sessions = sessions;
        this.clock = clock;
        doubtEndNanos = clock.nanos();
    }

    // -- handing over

    /** Acts on a release that has just been offered to the log. */
    void released(Request.Release release) {
        ClientConnection told = hasWaiters ? log.read(state -> receive(state, release)) : null;
        if (told != null) {
            told.flushNow();
        }
    }

    private @Nullable ClientConnection receive(LockStateMachine state, Request.Release release) {
        Claim claim = state.tickets().releasedBy(release);
        if (claim == null) {
            return null;
        }
        Chain chain = chains.computeIfAbsent(release.name(), _ -> new Chain());
        chain.releases.putIfAbsent(claim, new Received(release, clock.nanos(), false));
        return announce(state.tickets(), release.name(), chain);
    }

    /** Notes that the release has not entered the log, although later ones may. */
    void dropped(Request.Release release) {
        log.read(
                state -> {
                    Claim claim = state.tickets().releasedBy(release);
                    if (claim != null) {
                        doubtEndNanos = clock.nanos() + PATIENCE_NANOS;
                        chains.computeIfAbsent(release.name(), _ -> new Chain())
                                .releases
                                .put(claim, new Received(release, clock.nanos(), true));
                    }
                    return claim;
                });
    }

    /**
     * Forgets the releases that have been applied, and tells the waiters that have since queued
     * behind the others. Must be called during a read of the state.
     *
     * @return the connections to flush
     */
    List<ClientConnection> stateChanged(LockStateMachine state) {
        hasWaiters = state.waiterCount() > 0;
        Tickets tickets = state.tickets();
        List<ClientConnection> told = new ArrayList<>(0);
        chains.forEach(
                (name, chain) -> {
                    chain.releases
                            .values()
                            .removeIf(received -> tickets.releasedBy(received.release()) == null);
                    ClientConnection connection = announce(tickets, name, chain);
                    if (connection != null) {
                        told.add(connection);
                    }
                });
        chains.values().removeIf(chain -> chain.releases.isEmpty());
        return told;
    }

    /** Queues the grant during the read, so that it precedes any later news of its hold. */
    private @Nullable ClientConnection announce(Tickets tickets, LockName name, Chain chain) {
        Claim next = tickets.nextHolder(name, chain.releases::containsKey);
        if (next == null || next.ticket() <= chain.lastAnnounced || suspensions.get() > 0) {
            return null;
        }
        ClientConnection connection = sessions.connectionOf(next.session());
        if (connection != null) {
            chain.lastAnnounced = next.ticket();
            connection.add(
                    new ResponseFrame(
                            ResponseFrame.PUSH,
                            new Response.GrantedEarly(next.number(), next.ticket())));
        }
        return connection;
    }

    /**
     * Grants nothing early until {@link #resume}, because a waiter may be about to lose its
     * session.
     */
    void suspend() {
        suspensions.incrementAndGet();
    }

    void resume() {
        suspensions.decrementAndGet();
    }

    void leaderStarted() {
        doubtEndNanos = clock.nanos() + PATIENCE_NANOS;
    }

    // -- queries

    /**
     * Whether the lock's holder may have released it without the log knowing. Others may then have
     * used the lock since. Must be called during a read of the state.
     */
    boolean isInDoubt(LockStateMachine state, LockName name) {
        Grant hold = state.tickets().markedHold(name);
        if (hold == null) {
            return false;
        }
        Chain chain = chains.get(name);
        Received received = chain == null ? null : chain.releases.get(hold.claim());
        return !sessions.isCaughtUp(hold.claim().session())
                || (received != null && received.isOverdue(clock.nanos()));
    }

    /** Whether any of the locks is in doubt, and it is too soon to give up on its holder. */
    boolean awaitsHolder(List<LockName> names) {
        return clock.nanos() - doubtEndNanos < 0
                && log.read(state -> names.stream().anyMatch(name -> isInDoubt(state, name)));
    }

    /**
     * Runs a query once the releases that have arrived so far are applied, and its lock's holder
     * has caught up.
     *
     * @param name null for a query about many locks, which waits for no holder
     */
    void afterReleases(ClientConnection connection, @Nullable LockName name, Runnable query) {
        poll(connection, name, query, clock.nanos(), 1);
    }

    private void poll(
            ClientConnection connection,
            @Nullable LockName name,
            Runnable query,
            long arrivalNanos,
            long pauseMillis) {
        boolean mustWait =
                log.read(_ -> awaitsRelease(name, arrivalNanos))
                        || (name != null && awaitsHolder(List.of(name)));
        if (mustWait && log.isLeading() && clock.nanos() - arrivalNanos < PATIENCE_NANOS) {
            long nextPauseMillis = Math.min(2 * pauseMillis, LONGEST_POLL_MILLIS);
            connection.schedule(
                    () -> poll(connection, name, query, arrivalNanos, nextPauseMillis),
                    pauseMillis);
        } else {
            query.run();
        }
    }

    private boolean awaitsRelease(@Nullable LockName name, long arrivalNanos) {
        Chain own = name == null ? null : chains.get(name);
        Collection<Chain> relevant =
                name == null ? chains.values() : own == null ? List.of() : List.of(own);
        return relevant.stream()
                .flatMap(chain -> chain.releases.values().stream())
                .anyMatch(
                        received -> !received.isDropped() && received.nanos() - arrivalNanos <= 0);
    }
}
