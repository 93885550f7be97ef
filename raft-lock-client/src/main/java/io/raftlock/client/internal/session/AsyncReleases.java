package io.raftlock.client.internal.session;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.protocol.LockName;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * Tracks <i>async releases</i>, whose callers do not wait for the cluster's response, and defers
 * other calls that must not overtake them. Owned by the loop; any thread may {@link #tryStart} a
 * release.
 */
public final class AsyncReleases {
    /** The maximum number of outstanding async releases. Further releases are synchronous. */
    public static final int MAX_OUTSTANDING = 1_024;

    private static final ClientLog LOG = new ClientLog(AsyncReleases.class);

    private final SupervisedLoop loop;
    private final Callbacks callbacks;
    private final SessionEvents events;
    private final Semaphore slots = new Semaphore(MAX_OUTSTANDING);

    /** The releases that have not ended, oldest first. */
    private final SequencedSet<Release> outstanding = new LinkedHashSet<>();

    private final Map<Long, List<Hold>> holdsByOwner = new HashMap<>();

    /** The steps that are waiting for releases to end, keyed by their call, oldest first. */
    private final Map<Object, DeferredStep> deferredSteps = new LinkedHashMap<>();

    private long lastSequence;

    /** A step that waits for all releases up to a sequence number. */
    private record DeferredStep(long sequence, Runnable step) {}

    AsyncReleases(SupervisedLoop loop, Callbacks callbacks, SessionEvents events) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.events = events;
    }

    /**
     * Starts the release of a hold that its owner has ended. May be called from any thread.
     *
     * @param send sends the release; called on the loop
     * @return false if too many releases are outstanding
     */
    public boolean tryStart(Hold hold, Consumer<ReleaseCall> send) {
        if (!slots.tryAcquire()) {
            return false;
        }
        Release release = new Release(hold);
        try {
            release.call.begin(
                    loop,
                    release.call.promise(),
                    () -> {
                        add(release);
                        send.accept(release.call);
                    });
        } catch (RejectedExecutionException closed) {
            // The caller falls back to a synchronous release, which reports the closed client.
            slots.release();
            return false;
        }
        return true;
    }

    private void add(Release release) {
        Hold hold = release.call.hold();
        release.sequence = ++lastSequence;
        outstanding.add(release);
        holdsByOwner.computeIfAbsent(hold.owner(), owner -> new ArrayList<>(1)).add(hold);
    }

    public boolean isEmpty() {
        return outstanding.isEmpty();
    }

    /** Returns the sequence number of the latest release, or 0 if none is outstanding. */
    long latestSequence() {
        return isEmpty() ? 0 : lastSequence;
    }

    /** Whether a release up to the given sequence number is outstanding. */
    boolean isOutstanding(long sequence) {
        return !isEmpty() && outstanding.getFirst().sequence <= sequence;
    }

    /**
     * Whether any of the given locks has an outstanding release up to the given sequence number.
     */
    boolean isOutstanding(long sequence, List<LockName> names) {
        return isOutstanding(sequence)
                && outstanding.stream()
                        .takeWhile(release -> release.sequence <= sequence)
                        .anyMatch(
                                release ->
                                        !Collections.disjoint(release.call.hold().names(), names));
    }

    /** Returns the owner's holds whose releases are outstanding. */
    List<Hold> holdsBeingReleasedBy(long owner) {
        return isEmpty() ? List.of() : holdsByOwner.getOrDefault(owner, List.of());
    }

    /**
     * Runs a step of a call once the releases that are outstanding now have succeeded or failed.
     * Later releases do not delay the step.
     */
    public void afterOutstanding(Object call, Runnable step) {
        if (isEmpty()) {
            step.run();
        } else {
            deferredSteps.put(call, new DeferredStep(lastSequence, step));
        }
    }

    /** Drops the call's deferred step, if any. */
    public void giveUp(Object call) {
        deferredSteps.remove(call);
    }

    /** Drops all deferred steps after an internal failure. Their calls are failed separately. */
    void dropDeferred() {
        deferredSteps.clear();
    }

    private void onReleaseEnded(Release release) {
        Hold hold = release.call.hold();
        if (release.hasEnded) {
            return;
        }
        release.hasEnded = true;
        outstanding.remove(release);
        holdsByOwner.computeIfPresent(
                hold.owner(),
                (owner, holds) -> {
                    holds.remove(hold);
                    return holds.isEmpty() ? null : holds;
                });
        slots.release();
        reportIfFailed(release.call);
        runDueSteps();
    }

    private void reportIfFailed(ReleaseCall call) {
        try {
            Hold _ = call.promise().get();
        } catch (RuntimeException failure) {
            LOG.warn("a release that was not awaited failed: {}", failure.getMessage());
            if (failure instanceof LockLostException lost) {
                LossReason reason = lost.reason();
                call.hold().reportLoss(reason, callbacks);
                events.lostBeforeRelease(call.hold().label(), reason);
            }
        }
    }

    private void runDueSteps() {
        while (!deferredSteps.isEmpty()) {
            Map.Entry<Object, DeferredStep> oldest = deferredSteps.entrySet().iterator().next();
            DeferredStep next = oldest.getValue();
            if (isOutstanding(next.sequence)) {
                return;
            }
            deferredSteps.remove(oldest.getKey());
            next.step.run();
        }
    }

    private final class Release {
        private final ReleaseCall call;
        private long sequence;
        private boolean hasEnded;

        Release(Hold hold) {
            call = ReleaseCall.async(hold, CallPromise.withCallback(_ -> onReleaseEnded(this)));
        }
    }
}
