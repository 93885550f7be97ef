package io.raftlock.client.internal.session;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.hold.CachedLock;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.hold.LocalDeadlines;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.ExtendCall;
import io.raftlock.client.internal.request.NumberedRequest;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Tracks a session's holds, and converts their deadlines from the cluster clock to the local clock.
 * Owned by the loop.
 */
final class SessionHolds {
    private final Loop loop;
    private final Callbacks callbacks;
    private final ClientSession session;
    private final RequestSender sender;
    private final LockCache cache;
    private final LocalDeadlines deadlines = new LocalDeadlines();
    private final LapsedHolds lapsedHolds = new LapsedHolds();
    private final ProvisionalHolds provisional = new ProvisionalHolds();

    /** The holds that are not cached, keyed by the acquire's request number. */
    private final Map<Long, Hold> holds = new HashMap<>();

    SessionHolds(Loop loop, Callbacks callbacks, ClientSession session, RequestSender sender) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.session = session;
        this.sender = sender;
        this.cache = new LockCache(loop, session, this, sender);
    }

    /** Returns the session's lock cache. Any thread. */
    LockCache cache() {
        return cache;
    }

    /** Samples the cluster clock from a response. */
    void sampleClock(NumberedRequest request, Response.Granted granted, long sentNanos) {
        if (request.wasSentOnce()) {
            sampleClock(granted.clockMillis(), sentNanos);
        } else {
            // A retry may get the original response, whose cluster time is stale.
            checkClock(granted.clockMillis());
        }
    }

    void sampleClock(long clockMillis, long sentNanos) {
        checkClock(clockMillis);
        deadlines.sample(sentNanos, clockMillis);
    }

    /**
     * Corrects the estimate of the cluster clock if the reported time shows that the clock has
     * jumped ahead. Unlike {@link #sampleClock(long, long)}, this method accepts a time of any age,
     * such as one in a message pushed by the leader.
     */
    void checkClock(long clockMillis) {
        deadlines.reached(clockMillis, loop.nanoTime());
    }

    /** Creates the hold for a grant. The hold may already have expired. */
    Hold create(AcquireCall call, Response.Grant grant) {
        Long deadline =
                grant.deadlineMillis() == 0
                        ? null
                        : deadlines.localDeadline(
                                grant.deadlineMillis(),
                                call.firstSentNanos(),
                                call.lock().maxHoldMillis());
        return new Hold(
                call.lock(),
                call.number(),
                new FencingToken(grant.token()),
                loop,
                session,
                deadline);
    }

    /**
     * Registers a grant, and returns the hold to give to the caller. If the call asks for caching,
     * the cache supplies that hold; otherwise it is {@code clusterHold} itself.
     */
    Hold add(AcquireCall call, Hold clusterHold, Response.Grant grant) {
        if (call.spec().cacheNanos() > 0) {
            return cache.add(call, clusterHold, grant);
        }
        add(clusterHold);
        return clusterHold;
    }

    void add(Hold hold) {
        holds.put(hold.number(), hold);
    }

    /** Removes and returns a hold; null if there is none with this number. */
    @Nullable Hold remove(long number) {
        cache.evict(number);
        lapsedHolds.remove(number);
        return holds.remove(number);
    }

    /** Ends a hold that has expired by this client's clock. */
    void lapse(Hold hold, LossReason reason) {
        Hold expiredHold = evictAndGet(hold.number());
        if (expiredHold != null) {
            holds.remove(expiredHold.number());
            lapsedHolds.add(expiredHold);
            lose(expiredHold, reason);
        }
    }

    ProvisionalHolds provisional() {
        return provisional;
    }

    LapsedHolds lapsedHolds() {
        return lapsedHolds;
    }

    /** Whether the call's owner holds one of its locks in the same mode. */
    boolean isHeldAlready(AcquireCall call) {
        return holds.values().stream()
                .filter(hold -> call.overlaps(hold.owner(), hold.names()))
                .anyMatch(hold -> hold.mode().equals(call.lock().mode()) && hold.isHeld());
    }

    /**
     * Returns the hold with the given request number, first evicting its lock from the cache.
     * Returns null if no owner holds the lock.
     */
    @Nullable Hold evictAndGet(long number) {
        cache.evict(number);
        return holds.get(number);
    }

    /**
     * Handles a recall, with which the cluster asks for a lock back.
     *
     * @param sinceNanos the start of the revocation grace period
     */
    void recalled(Response.Recall recall, long sinceNanos) {
        Hold hold =
                recall.graceMillis() > 0
                        ? evictAndGet(recall.number())
                        : cache.recall(recall.number(), sinceNanos);
        if (hold == null) {
            return;
        }
        if (hold.cached() != null) {
            sender.reportInUse(hold.name());
        }
        if (recall.graceMillis() > 0) {
            hold.force(
                    LocalDeadlines.earliestEnd(sinceNanos, recall.graceMillis()),
                    recall.reason(),
                    callbacks);
        }
        if (recall.graceMillis() == Response.Recall.AT_ONCE && !hold.mustStopAtOnce()) {
            // The cluster may be waiting for a whole TTL, unless it learns that the holder has
            // stopped.
            hold.stopAtOnce();
            afterStopTime(() -> releaseAfterWork(hold));
        }
    }

    /**
     * Schedules the release of a cached lock after its revocation grace period. The cluster ends
     * other force-released holds by itself, but waits for the client if the lock is cached.
     */
    void onRevocationGraceEnded(Hold hold) {
        CachedLock cached = hold.cached();
        if (cached != null && !hold.mustStopAtOnce()) {
            afterStopTime(() -> session.releaseUnawaited(cached.granted()));
        }
    }

    private void afterStopTime(Runnable task) {
        Loop.Timer _ =
                loop.schedule(
                        task, TimeUnit.MILLISECONDS.toNanos(ProtocolLimits.FORCED_STOP_MILLIS));
    }

    /**
     * Releases a hold that an operator has taken, once the work under it has ended. If that takes
     * too long, the cluster ends the hold, unless it is cached.
     */
    private void releaseAfterWork(Hold hold) {
        CachedLock cached = hold.cached();
        AtomicBoolean isSent = new AtomicBoolean();
        Runnable release =
                () -> {
                    if (!isSent.getAndSet(true)) {
                        session.releaseUnawaited(cached == null ? hold : cached.granted());
                    }
                };
        if (!hold.work().afterLast(() -> loop.executeUnlessShutDown(release))) {
            release.run();
        } else if (cached != null) {
            Loop.Timer _ = loop.schedule(release, session.leaseLeftNanos(loop.nanoTime()));
        }
    }

    /**
     * Ends a hold that the cluster reports as gone. If the hold had not expired, the cause must be
     * a forced release.
     */
    void onReportedGone(long number) {
        Hold hold = remove(number);
        if (hold != null) {
            lose(hold, Objects.requireNonNullElse(hold.lossReason(), LossReason.FORCED));
        }
        provisional.settle(number);
    }

    /** Whether the session has an uncached hold on the lock. */
    boolean holdsLock(LockName name) {
        return holds.values().stream().anyMatch(hold -> hold.names().contains(name));
    }

    Collection<Hold> uncached() {
        return holds.values();
    }

    /**
     * Applies the deadline that the cluster has confirmed. Returns false if the hold has already
     * ended.
     */
    boolean extend(ExtendCall extend, Response.Granted answer) {
        // The cluster may grant less time than requested if the hold is being released by force,
        // and this client may not have been notified of that release yet.
        long deadlineMillis = answer.grant().deadlineMillis();
        long grantedMillis = Math.min(extend.holdMillis(), deadlineMillis - answer.clockMillis());
        return extend.hold()
                .setDeadline(
                        deadlines.localDeadline(
                                deadlineMillis, extend.firstSentNanos(), grantedMillis));
    }

    void lose(Hold hold, LossReason reason) {
        hold.lose(reason, callbacks);
        session.holdLost(hold);
    }

    /** Ends all holds, and returns them together with the lapsed ones. */
    List<Hold> loseAll(LossReason reason) {
        List<Hold> lost = new ArrayList<>(holds.values());
        lost.addAll(lapsedHolds.all());
        holds.values().forEach(hold -> lose(hold, reason));
        holds.clear();
        return lost;
    }

    /** Ends all holds as lost after an internal failure of the client, without sending anything. */
    void abandon(LossReason reason, Consumer<Hold> onLost) {
        cache.abandon();
        for (Hold hold : holds.values()) {
            hold.lose(reason, callbacks);
            onLost.accept(hold);
        }
        holds.clear();
    }

    List<Long> numbers() {
        return List.copyOf(holds.keySet());
    }

    /** Warns about holds that the application can no longer release. */
    void warnOfAbandoned() {
        Hold.warnOfAbandoned(holds.values());
        Hold.warnOfAbandoned(cache.uses());
    }
}
