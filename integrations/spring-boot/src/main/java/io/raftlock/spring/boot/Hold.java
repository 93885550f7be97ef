package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.guard.LimitedTransaction;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An acquired lock with all that need it: the method, its future and its caller's transaction. The
 * last of them releases it. Only the future may do so on another thread.
 */
final class Hold {
    /** The holds of the methods that run on this thread, innermost last. */
    private static final ThreadLocal<@Nullable List<Hold>> RUNNING = new ThreadLocal<>();

    /** The holds that last until a transaction of this thread ends. */
    private static final ThreadLocal<@Nullable List<Hold>> RETAINED = new ThreadLocal<>();

    private final LockRequest request;
    private final HeldLock lock;
    private final boolean isGrant;
    private final @Nullable Duration timeLimit;
    private final AtomicInteger users = new AtomicInteger(1);
    private final List<NestedAsyncCalls.Result<?>> queuedBehind = new ArrayList<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable FencingToken token;

    /** The connections of the last transaction in which this hold has called a guard. */
    private @Nullable GuardedConnections guardedConnections;

    private boolean hasCommitted;
    private boolean hasReachedFence;
    private CompletableFuture<?> work = CompletableFuture.completedFuture(null);

    Hold(LockRequest request, HeldLock lock, boolean isGrant) {
        this.request = request;
        this.lock = lock;
        this.isGrant = isGrant;
        this.timeLimit = lock.isReentered() ? null : request.maxHold();
    }

    static List<Hold> running() {
        return list(RUNNING);
    }

    /** Returns the hold of the innermost method on this thread, of which there must be one. */
    static Hold innermost() {
        return running().get(running().size() - 1);
    }

    /** Returns how long a transaction of the methods on this thread can last and still commit. */
    static @Nullable Duration shortestTimeLimit() {
        Duration shortest = null;
        for (Hold hold : running()) {
            if (hold.timeLimit != null
                    && (shortest == null || hold.timeLimit.compareTo(shortest) < 0)) {
                shortest = hold.timeLimit;
            }
        }
        return shortest;
    }

    static List<Hold> retained() {
        return list(RETAINED);
    }

    /** Returns the first of the holds that excludes the request. */
    static @Nullable Hold blocking(LockRequest request, List<Hold> holds) {
        return holds.stream().filter(h -> request.isBlockedBy(h.request)).findFirst().orElse(null);
    }

    /** Returns whether a method or a transaction of this thread excludes the request. */
    static boolean isBlockedByThisThread(LockRequest request) {
        return blocking(request, running()) != null || blocking(request, retained()) != null;
    }

    private static List<Hold> list(ThreadLocal<@Nullable List<Hold>> holds) {
        List<Hold> found = holds.get();
        return found == null ? List.of() : found;
    }

    private void addTo(ThreadLocal<@Nullable List<Hold>> holds) {
        List<Hold> all = new ArrayList<>(list(holds));
        all.add(this);
        holds.set(all);
    }

    private void removeFrom(ThreadLocal<@Nullable List<Hold>> holds) {
        List<Hold> rest = new ArrayList<>(list(holds));
        rest.remove(rest.lastIndexOf(this));
        if (rest.isEmpty()) {
            holds.remove();
        } else {
            holds.set(rest);
        }
    }

    LockRequest request() {
        return request;
    }

    /** Returns whether no thread owns the lock, so that it cannot be acquired again. */
    boolean isGrant() {
        return isGrant;
    }

    /** Returns the work that the last method has left running. */
    CompletableFuture<?> work() {
        return work;
    }

    /** Returns the results of the calls that this thread has started and that wait for the lock. */
    List<NestedAsyncCalls.Result<?>> queuedBehind() {
        return queuedBehind;
    }

    void continuesWith(CompletableFuture<?> work) {
        this.work = work;
    }

    @Nullable Object run(LockedToken.Body body) throws Throwable {
        requireHeld();
        addTo(RUNNING);
        try {
            return LockedToken.during(body, lock);
        } finally {
            removeFrom(RUNNING);
        }
    }

    /** Throws if the lock was lost, even if the thread has acquired it again since. */
    void requireHeld() {
        FencingToken current = lock.token();
        if (token == null) {
            token = current;
        } else if (!token.equals(current)) {
            throw new IllegalMonitorStateException(
                    "the lock \"%s\" was lost and acquired again; repeat the whole transaction"
                            .formatted(lock.name()));
        }
    }

    @Nullable Duration timeLimit() {
        return timeLimit;
    }

    /** Restarts the time limit if a frozen predecessor has held up the first guard. */
    void waitedForFence(Duration wait) {
        if (!hasReachedFence
                && timeLimit != null
                && LimitedTransaction.isWorthRestart(wait, timeLimit)) {
            lock.extend(timeLimit);
        }
        hasReachedFence = true;
    }

    InterruptibleWork beginWork() {
        return lock.beginWork();
    }

    void setGuardedConnections(GuardedConnections connections) {
        guardedConnections = connections;
    }

    boolean isGuarded() {
        return guardedConnections != null;
    }

    boolean hasBrokenConnection() {
        return guardedConnections != null && guardedConnections.isBroken();
    }

    /**
     * Throws in place of a method's failure, if its guarded transaction has committed too early.
     */
    void requireNoEarlyCommit(Throwable failure) {
        if (guardedConnections != null) {
            guardedConnections
                    .earlyCommit(failure)
                    .ifPresent(
                            commit -> {
                                throw commit;
                            });
        }
    }

    /** Notes that a transaction which may have written commits under this hold. */
    void committing() {
        hasCommitted = true;
    }

    boolean hasCommitted() {
        return hasCommitted;
    }

    /** Adds a user, which has to release the hold. */
    Hold share() {
        users.incrementAndGet();
        return this;
    }

    void retainForTransaction() {
        share().addTo(RETAINED);
    }

    void releaseForTransaction() {
        removeFrom(RETAINED);
        release();
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            try {
                lock.release();
            } finally {
                ended.complete(null);
            }
        }
    }

    /** Runs the action once the last user has released the lock, or has begun to. */
    void onEnd(Runnable action) {
        ended.thenRun(action);
    }

    /** The result fails if the lock was lost, also if it still has other users. */
    CompletableFuture<Void> releaseAsync() {
        CompletableFuture<Void> checked = new CompletableFuture<>();
        try {
            // First: afterwards another user may have released the lock.
            requireHeld();
            checked.complete(null);
        } catch (RuntimeException lost) {
            checked.completeExceptionally(lost);
        }
        if (users.decrementAndGet() > 0) {
            return checked;
        }
        try {
            return lock.releaseAsync();
        } finally {
            ended.complete(null);
        }
    }
}
