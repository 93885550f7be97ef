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
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.client.internal.request.RequestSender;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The holds of a session, and the cluster clock by which some of them end. Owned by the loop. */
final class SessionHolds {
    private final Loop loop;
    private final Callbacks callbacks;
    private final ClientSession session;
    private final RequestSender sender;
    private final LockCache cache;
    private final LocalDeadlines deadlines = new LocalDeadlines();
    private final LapsedHolds lapsed = new LapsedHolds();

    /** By the numbers of their acquires; without those in the cache. */
    private final Map<Long, Hold> holds = new HashMap<>();

    SessionHolds(Loop loop, Callbacks callbacks, ClientSession session, RequestSender sender) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.session = session;
        this.sender = sender;
        this.cache = new LockCache(loop, session, this, sender);
    }

    /** Any thread. */
    LockCache cache() {
        return cache;
    }

    /** Learns the cluster clock from an answer. */
    void sampleClock(NumberedRequest request, Response.Granted granted, long sentNanos) {
        if (request.wasSentOnce()) {
            sampleClock(granted.clockMillis(), sentNanos);
        } else {
            // The answer to a retry may be the first one, with the clock of that time.
            checkClock(granted.clockMillis());
        }
    }

    void sampleClock(long clockMillis, long sentNanos) {
        checkClock(clockMillis);
        deadlines.sample(sentNanos, clockMillis);
    }

    /** Detects a clock jump from a cluster time of any age, such as that of a push. */
    void checkClock(long clockMillis) {
        deadlines.reached(clockMillis, loop.nanoTime());
    }

    /** Returns the hold that the cluster has granted, which may be over already. */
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

    /** Adds what the cluster has granted, and returns the hold for the caller. */
    Hold add(AcquireCall call, Hold granted, Response.Grant grant) {
        if (call.spec().cacheNanos() > 0) {
            return cache.add(call, granted, grant);
        }
        add(granted);
        return granted;
    }

    void add(Hold hold) {
        holds.put(hold.number(), hold);
    }

    /** Removes and returns a hold; null if there is none with this number. */
    @Nullable Hold remove(long number) {
        cache.evict(number);
        lapsed.remove(number);
        return holds.remove(number);
    }

    /** The hold's time is over by this client's clock. */
    void lapse(Hold hold, LossReason reason) {
        Hold ended = uncached(hold.number());
        if (ended != null) {
            holds.remove(ended.number());
            lapsed.add(ended);
            lose(ended, reason);
        }
    }

    LapsedHolds lapsed() {
        return lapsed;
    }

    /** Whether the call's owner holds one of its locks in the same mode. */
    boolean isHeldAlready(AcquireCall call) {
        return holds.values().stream()
                .filter(hold -> call.overlaps(hold.owner(), hold.names()))
                .anyMatch(hold -> hold.mode().equals(call.lock().mode()) && hold.isHeld());
    }

    /** Returns a hold, whose lock is not cached from now on; null if nobody has it. */
    @Nullable Hold uncached(long number) {
        cache.evict(number);
        return holds.get(number);
    }

    /**
     * The cluster wants a lock back.
     *
     * @param sinceNanos from when the grace period counts
     */
    void recalled(Response.Recall recall, long sinceNanos) {
        Hold hold =
                recall.graceMillis() > 0
                        ? uncached(recall.number())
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
    }

    /** The cluster ends a forced hold by itself, but for a cached lock it waits for the client. */
    void graceEnded(Hold hold) {
        CachedLock cached = hold.cached();
        if (cached != null) {
            Loop.Timer unused =
                    loop.schedule(
                            () -> session.release(ReleaseCall.unawaited(cached.granted())),
                            TimeUnit.MILLISECONDS.toNanos(ProtocolLimits.FORCED_STOP_MILLIS));
        }
    }

    /** The cluster no longer has that hold. Unless its time was over, an operator has ended it. */
    void gone(long number) {
        Hold hold = remove(number);
        if (hold != null) {
            lose(hold, Objects.requireNonNullElse(hold.lossReason(), LossReason.FORCED));
        }
    }

    /** Whether somebody holds the lock. */
    boolean include(LockName name) {
        return holds.values().stream().anyMatch(hold -> hold.names().contains(name));
    }

    boolean isEmpty() {
        return holds.isEmpty();
    }

    /** Sets the end that the cluster has confirmed; false if the hold had ended before. */
    boolean extend(ExtendCall extend, Response.Granted answer) {
        // A forced release, whose recall may have been lost, caps the time that was asked for.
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

    void loseAll(LossReason reason) {
        holds.values().forEach(hold -> lose(hold, reason));
        holds.clear();
    }

    /** See {@link ClientSession#abandon}. */
    void abandon(LossReason reason, Consumer<Hold> lost) {
        cache.abandon();
        for (Hold hold : holds.values()) {
            hold.lose(reason, callbacks);
            lost.accept(hold);
        }
        holds.clear();
    }

    List<Long> numbers() {
        return List.copyOf(holds.keySet());
    }

    void warnOfAbandoned() {
        Hold.warnOfAbandoned(holds.values());
        Hold.warnOfAbandoned(cache.uses());
    }
}
