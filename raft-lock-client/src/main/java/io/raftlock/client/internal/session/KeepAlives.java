package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends the keep-alives of a session, more often while calls wait for locks. Owned by the loop.
 *
 * <p>Keep-alives bypass the request window, and each may ask about thousands of waits. So only the
 * timer and a new connection send them unconditionally. Every other reason is a {@link #poll}.
 */
final class KeepAlives {
    /**
     * The number of keep-alives per TTL while no acquire is queued. A session is reported as
     * <i>suspect</i> (at risk of being lost) if it goes unconfirmed for a third of its TTL, so with
     * fewer keep-alives a single late one would make the session suspect.
     */
    private static final int KEEP_ALIVES_PER_TTL = 4;

    private static final long LONGEST_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The rate while acquires are queued. It is higher because waiters rely on keep-alives to
     * detect a dead leader, and to fetch from its successor any grants that were lost in transit.
     */
    private static final int KEEP_ALIVES_PER_TTL_WHILE_QUEUED = 6;

    private static final long LONGEST_PERIOD_WHILE_QUEUED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Loop loop;
    private final LeaderLink link;
    private final ClientSession.Keeper keeper;
    private final LongWaits longWaits;
    private Loop.Timer timer = Loop.Timer.NONE;
    private long dueNanos;
    private long periodNanos;
    private long periodWhileQueuedNanos;

    private long sentCount;

    /** Whether the keep-alive that was sent last is unanswered. */
    private boolean isAnswerAwaited;

    /** Whether a poll has been requested since the last keep-alive was sent. */
    private boolean isPollPending;

    KeepAlives(Loop loop, LeaderLink link, ClientSession.Keeper keeper, LongWaits longWaits) {
        this.loop = loop;
        this.link = link;
        this.keeper = keeper;
        this.longWaits = longWaits;
    }

    static long periodNanosFor(long ttlNanos) {
        return Math.min(ttlNanos / KEEP_ALIVES_PER_TTL, LONGEST_PERIOD_NANOS);
    }

    void start(ClientSession session, long ttlNanos) {
        periodNanos = periodNanosFor(ttlNanos);
        periodWhileQueuedNanos =
                Math.min(
                        ttlNanos / KEEP_ALIVES_PER_TTL_WHILE_QUEUED,
                        LONGEST_PERIOD_WHILE_QUEUED_NANOS);
        schedule(session);
    }

    void stop() {
        timer.cancel();
        isAnswerAwaited = false;
        isPollPending = false;
    }

    /** Brings the next keep-alive forward, if necessary, when a call is queued. */
    void onAcquireQueued(ClientSession session) {
        if (dueNanos - loop.nanoTime() > periodWhileQueuedNanos) {
            schedule(session);
        }
    }

    /** Returns the time between two keep-alives while no call waits for a lock. */
    long periodNanos() {
        return periodNanos;
    }

    long periodWhileQueuedNanos() {
        return periodWhileQueuedNanos;
    }

    private void schedule(ClientSession session) {
        long delayNanos =
                session.acquires().hasQueuedAcquires() ? periodWhileQueuedNanos : periodNanos;
        timer.cancel();
        dueNanos = loop.nanoTime() + delayNanos;
        timer =
                loop.schedule(
                        () -> {
                            schedule(session);
                            send(session, _ -> warnOfAbandonedHoldsAndLongWaits(session));
                        },
                        delayNanos);
    }

    /**
     * Sends the first keep-alive on a new connection. It need not wait for the answer to Attach,
     * because a node handles the two in order.
     */
    void linkUp(ClientSession session) {
        send(session, _ -> {});
    }

    /**
     * Sends a keep-alive as soon as the previous one is answered. All polls until then share it. If
     * that answer is lost, the timer or the next connection sends it.
     */
    void poll(ClientSession session) {
        if (isAnswerAwaited) {
            isPollPending = true;
        } else {
            send(session, _ -> {});
        }
    }

    private void send(ClientSession session, Consumer<Response.KeptAlive> onKeptAlive) {
        sendKeepAlive(
                session,
                session.isAttached() ? session.acquires().nextNumbersToPoll() : List.of(),
                onKeptAlive);
    }

    /**
     * Polls the status of all pending acquires after a reconnect, since notifications from the
     * leader may have been lost with the previous connection.
     */
    void catchUp(ClientSession session) {
        List<List<Long>> pages = session.limits().pages(session.acquires().allNumbersToPoll());
        sendKeepAlive(session, pages.get(0), answer -> pollHoldsIfTruncated(session, answer));
        sendPages(session, pages.subList(1, pages.size()));
    }

    /**
     * Polls the status of all holds if the response may have omitted a forced release. Unless asked
     * about a hold, the cluster reports only the most recent forced releases.
     */
    private void pollHoldsIfTruncated(ClientSession session, Response.KeptAlive keptAlive) {
        if (keptAlive.gone().size() >= InternalLimits.FORCED_RELEASES_KEPT) {
            sendPages(session, session.limits().pages(session.heldNumbers()));
        }
    }

    private void warnOfAbandonedHoldsAndLongWaits(ClientSession session) {
        session.warnOfAbandoned();
        session.id().ifPresent(id -> longWaits.check(id, session::waitingCalls));
    }

    /** Sends one keep-alive for each page of request numbers to poll. */
    private void sendPages(ClientSession session, List<List<Long>> pages) {
        pages.forEach(page -> sendKeepAlive(session, page, keptAlive -> {}));
    }

    private void sendKeepAlive(
            ClientSession session, List<Long> numbers, Consumer<Response.KeptAlive> onKeptAlive) {
        SessionId id = session.id().orElse(null);
        if (id == null || session.endReason() != null || !link.isUp()) {
            return;
        }
        long sequence = ++sentCount;
        isAnswerAwaited = true;
        isPollPending = false;
        link.send(
                new Request.KeepAlive(id, numbers, session.isCaughtUp()),
                (response, sentNanos) -> {
                    if (response instanceof Response.KeptAlive keptAlive) {
                        session.updates().onKeepAliveResponse(keptAlive, sentNanos);
                        onKeptAlive.accept(keptAlive);
                    } else if (response instanceof Response.Refused refused
                            && refused.code() == ErrorCode.SESSION_EXPIRED) {
                        keeper.lost(session, LossReason.SESSION_EXPIRED, refused.message());
                    }
                    if (sequence == sentCount) {
                        isAnswerAwaited = false;
                        if (isPollPending) {
                            poll(session);
                        }
                    }
                });
    }
}
