package io.raftlock.client.internal.session;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.LeaderLink;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Watches the lease of a session: reports when a renewal is overdue, succeeds again or comes too
 * late, and disconnects from a node that stops acknowledging keep-alives. Owned by the loop.
 */
final class LeaseWatch {
    private static final ClientLog LOG = new ClientLog(LeaseWatch.class);

    private final Loop loop;
    private final LeaderLink link;
    private final ConnectionWatch connection;
    private final KeepAlives keepAlives;
    private final Consumer<ClientSession> onExpiry;
    private Loop.Timer timer = Loop.Timer.NONE;
    private boolean suspect;

    /** When the last confirmation arrived, regardless of when its request was sent. */
    private long confirmedNanos;

    /**
     * @param onExpiry handles the end of the lease
     */
    LeaseWatch(
            Loop loop,
            LeaderLink link,
            ConnectionWatch connection,
            KeepAlives keepAlives,
            Consumer<ClientSession> onExpiry) {
        this.loop = loop;
        this.link = link;
        this.connection = connection;
        this.keepAlives = keepAlives;
        this.onExpiry = onExpiry;
    }

    void start(ClientSession session) {
        suspect = false;
        confirmedNanos = loop.nanoTime();
        check(session);
    }

    void stop() {
        timer.cancel();
        suspect = false;
    }

    /** Checks the lease, and schedules another check for when it would become suspect or expire. */
    private void check(ClientSession session) {
        long nanos = loop.nanoTime();
        if (!session.isLeaseLive(nanos)) {
            onExpiry.accept(session);
            return;
        }
        long untilNext = session.suspectInNanos(nanos);
        if (untilNext == 0) {
            suspect(session, nanos);
            untilNext = Math.min(session.leaseLeftNanos(nanos), keepAlives.periodInQueueNanos());
        }
        timer.cancel();
        timer = loop.schedule(() -> check(session), untilNext);
    }

    private void suspect(ClientSession session, long nanos) {
        if (!suspect) {
            suspect = true;
            LOG.warn("session {} is suspect: no node has confirmed it", session);
            connection.suspect(Duration.ofNanos(session.leaseLeftNanos(nanos)));
        }
        // A node that confirms late is better than none: leaving it would lose the answers that are
        // on the way, and the next one has to be found first.
        if (nanos - confirmedNanos > 2 * keepAlives.periodNanos()) {
            link.abandon("did not confirm the session");
        }
    }

    /** Handles a confirmation of the session, which may have arrived too late. */
    void confirmed(ClientSession session) {
        long nanos = loop.nanoTime();
        confirmedNanos = nanos;
        if (!session.isLeaseLive(nanos)) {
            onExpiry.accept(session);
        } else if (suspect && session.suspectInNanos(nanos) > 0) {
            suspect = false;
            connection.recovered();
            check(session);
        }
    }
}
