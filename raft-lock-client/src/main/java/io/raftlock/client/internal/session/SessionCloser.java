package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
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

    private final Loop loop;
    private final LeaderLink link;
    private final Backoff backoff;

    /** The sessions to close, each mapped to whether its lease ran out. */
    private final Map<ClientSession, Boolean> sessionsToClose = new LinkedHashMap<>();

    /**
     * The releases that were in flight when the client was closed. Closing the session frees their
     * locks.
     */
    private final List<ReleaseCall> releases = new ArrayList<>();

    private @Nullable Runnable onAllClosed;

    SessionCloser(Loop loop, LeaderLink link, RandomGenerator random) {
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
        onAllClosed = task;
        finishIfAllClosed();
    }

    /** Fails the unacknowledged releases, reporting that their outcome is unknown. */
    void abandon() {
        releases.forEach(ReleaseCall::unconfirmed);
    }

    private void finishIfAllClosed() {
        if (onAllClosed != null && sessionsToClose.isEmpty()) {
            releases.forEach(release -> release.promise().complete(release.hold()));
            releases.clear();
            onAllClosed.run();
        }
    }

    boolean isIdle() {
        return sessionsToClose.isEmpty();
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
