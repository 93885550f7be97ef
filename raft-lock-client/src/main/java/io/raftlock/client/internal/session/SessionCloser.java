package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Closes sessions that this client no longer uses, so that other clients need not wait for those
 * sessions to expire. Retries until the cluster acknowledges. Owned by the loop.
 */
final class SessionCloser {
    /** The maximum number of sessions waiting to be closed. Any more are left to expire. */
    private static final int MAX_PENDING_CLOSES = 16;

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long STOP_NANOS =
            TimeUnit.MILLISECONDS.toNanos(ProtocolLimits.FORCED_STOP_MILLIS);

    private final Loop loop;
    private final LeaderLink link;
    private final Backoff backoff;
    private final Duration ttl;

    /** The sessions to close, each mapped to whether its lease ran out. */
    private final Map<ClientSession, Boolean> sessionsToClose = new LinkedHashMap<>();

    /**
     * The releases that were in flight when the client was closed. Closing the session frees their
     * locks.
     */
    private final List<ReleaseCall> releases = new ArrayList<>();

    /** The sessions that an operator has ended, with the holds whose work they wait for. */
    private final Map<ClientSession, List<Hold>> stoppingSessions = new LinkedHashMap<>();

    private @Nullable Runnable onAllClosed;

    SessionCloser(Loop loop, LeaderLink link, RandomGenerator random, Duration ttl) {
        this.ttl = ttl;
        this.loop = loop;
        this.link = link;

        this.backoff = new Backoff(FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, 2, random);
    }

    /** Closes the session now, or as soon as there is a connection. */
    void close(ClientSession session, boolean hasLeaseRunOut) {
        if (session.id().isEmpty() || sessionsToClose.size() == MAX_PENDING_CLOSES) {
            return;
        }
        sessionsToClose.put(session, hasLeaseRunOut);
        if (link.isUp()) {
            send(session);
        } else {
            link.connect();
        }
    }

    /**
     * Closes a session that an operator has ended, once its holders have had time to stop and their
     * work has ended. The cluster keeps its locks until then, but for at most one lease.
     */
    void closeAfterWork(ClientSession session, List<Hold> holds) {
        if (holds.isEmpty()) {
            close(session, /* hasLeaseRunOut= */ false);
            return;
        }

        stoppingSessions.put(session, holds);
        Loop.Timer _ = loop.schedule(() -> awaitWork(session, holds.iterator()), STOP_NANOS);
        Loop.Timer _ = loop.schedule(() -> leaveToExpire(session), STOP_NANOS + ttl.toNanos());
    }

    private void awaitWork(ClientSession session, Iterator<Hold> holds) {
        Runnable resume = () -> loop.executeUnlessShutDown(() -> awaitWork(session, holds));
        while (holds.hasNext()) {
            if (holds.next().work().afterLast(resume)) {
                return;
            }
        }

        if (stoppingSessions.remove(session) != null) {
            close(session, /* hasLeaseRunOut= */ false);
            finishIfAllClosed();
        }
    }

    private void leaveToExpire(ClientSession session) {
        if (stoppingSessions.remove(session) != null) {
            finishIfAllClosed();
        }
    }

    /**
     * Arranges for the given releases to complete, and for the task to run, once all sessions are
     * closed. Detaches among the releases fail at once. Called when the client is closed.
     */
    void finish(List<ReleaseCall> unansweredReleases, Runnable task) {
        for (ReleaseCall release : unansweredReleases) {
            if (release.isDetach()) {
                // A detach should leave the lock reserved, but closing the session frees the lock
                // unless the detach arrives first. Success therefore cannot be reported.
                release.unconfirmed();
            } else {
                releases.add(release);
            }
        }
        // Work that has not stopped yet may never do so, and must not hold up the client's close.
        stoppingSessions
                .values()
                .removeIf(holds -> holds.stream().anyMatch(hold -> hold.work().isRunning()));
        onAllClosed = task;
        finishIfAllClosed();
    }

    /** Fails the unacknowledged releases, reporting that their outcome is unknown. */
    void abandon() {
        releases.forEach(ReleaseCall::unconfirmed);
    }

    private void finishIfAllClosed() {
        if (onAllClosed != null && isIdle()) {
            releases.forEach(release -> release.promise().complete(release.hold()));
            releases.clear();
            onAllClosed.run();
        }
    }

    boolean isIdle() {
        return sessionsToClose.isEmpty() && stoppingSessions.isEmpty();
    }

    void linkUp() {
        sessionsToClose.keySet().forEach(this::send);
    }

    private void send(ClientSession session) {
        Request.CloseSession close =
                new Request.CloseSession(session.id().orElseThrow(), session.secret());
        // GiveUpSession also closes the session, but records its holds as lost in the history.
        link.send(
                sessionsToClose.getOrDefault(session, false)
                        ? new Request.GiveUpSession(close)
                        : close,
                (response, sentNanos) -> onResponse(session, response));
    }

    private void onResponse(ClientSession session, Response response) {
        if (response instanceof Response.SessionClosed
                || (response instanceof Response.Refused refused
                        && refused.code() != ErrorCode.BUSY)) {
            backoff.reset();
            sessionsToClose.remove(session);
            finishIfAllClosed();
            return;
        }
        Loop.Timer _ =
                loop.schedule(
                        () -> {
                            if (sessionsToClose.containsKey(session) && link.isUp()) {
                                send(session);
                            }
                        },
                        backoff.nextNanos());
    }
}
