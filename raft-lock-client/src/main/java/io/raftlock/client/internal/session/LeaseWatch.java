package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.LeaderLink;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Watches the lease of a session, and reports when the session becomes <i>suspect</i> (its renewal
 * is overdue), recovers or is lost. Also has the link look for another node if the used one stops
 * acknowledging keep-alives. Owned by the loop.
 */
final class LeaseWatch {
    private static final ClientLog LOG = new ClientLog(LeaseWatch.class);

    private final Loop loop;
    private final LeaderLink link;
    private final ConnectionWatch connectionWatch;
    private final KeepAlives keepAlives;
    private final Consumer<ClientSession> onExpiry;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean isSuspect;

    /** When the last confirmation arrived, regardless of when its request was sent. */
    private long confirmedNanos;

    /**
     * Creates a watch, which does nothing until {@link #start}.
     *
     * @param onExpiry handles the end of the lease
     */
    LeaseWatch(
            Loop loop,
            LeaderLink link,
            ConnectionWatch connectionWatch,
            KeepAlives keepAlives,
            Consumer<ClientSession> onExpiry) {
        this.loop = loop;
        this.link = link;
        this.connectionWatch = connectionWatch;
        this.keepAlives = keepAlives;
        this.onExpiry = onExpiry;
    }

    void start(ClientSession session) {
        isSuspect = false;
        confirmedNanos = loop.nanoTime();
        check(session);
    }

    void stop() {
        timer.cancel();
        isSuspect = false;
    }

    /** Checks the lease, and schedules another check for when it would become suspect or expire. */
    private void check(ClientSession session) {
        long nowNanos = loop.nanoTime();
        if (!session.isLeaseLive(nowNanos)) {
            onExpiry.accept(session);
            return;
        }
        long delayNanos = session.suspectInNanos(nowNanos);
        if (delayNanos == 0) {
            handleSuspect(session, nowNanos);
            delayNanos =
                    Math.min(session.leaseLeftNanos(nowNanos), keepAlives.periodWhileQueuedNanos());
        }
        timer.cancel();
        timer = loop.schedule(() -> check(session), delayNanos);
    }

    private void handleSuspect(ClientSession session, long nowNanos) {
        if (!isSuspect) {
            isSuspect = true;
            LOG.warn("session {} is suspect: no node has confirmed it", session);
            connectionWatch.suspect(Duration.ofNanos(session.leaseLeftNanos(nowNanos)));
        }
        if (nowNanos - confirmedNanos > 2 * keepAlives.periodNanos()) {
            link.doubt();
        }
    }

    /** Handles a confirmation of the session, which may have arrived too late. */
    void confirmed(ClientSession session) {
        long nowNanos = loop.nanoTime();
        confirmedNanos = nowNanos;
        if (!session.isLeaseLive(nowNanos)) {
            onExpiry.accept(session);
        } else if (isSuspect && session.suspectInNanos(nowNanos) > 0) {
            isSuspect = false;
            connectionWatch.recovered();
            check(session);
        }
    }
}
