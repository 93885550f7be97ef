package io.raftlock.chaos.history;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Event.Invoked;
import io.raftlock.chaos.history.Event.Result;
import io.raftlock.chaos.history.Event.Returned;
import io.raftlock.protocol.ErrorCode;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A call of a client, with its answer if there is one. A call without an answer may take effect at
 * any later time.
 */
public record Operation(Invoked invoked, @Nullable Returned returned) {
    /** Return time of a call without a known result. */
    public static final long NEVER = Long.MAX_VALUE;

    public long call() {
        return invoked.call();
    }

    public String client() {
        return invoked.client();
    }

    /** Returns the name of the lock, or those of a set as one text. */
    public String lock() {
        return invoked.lock();
    }

    /** Returns the names of all locks that the call is about. */
    public List<String> locks() {
        return List.of(lock().split(Event.BETWEEN_NAMES, -1));
    }

    public Action action() {
        return invoked.action();
    }

    public long invokedNanos() {
        return invoked.atNanos();
    }

    /** Returns when the call returned, or {@link #NEVER} if its result is unknown. */
    public long returnedNanos() {
        return returned == null || returned.result() == Result.INFO ? NEVER : returned.atNanos();
    }

    /** Returns how long the call took, or has taken by the end of the run if it did not return. */
    public long lastedNanos(long endNanos) {
        return (returned == null ? endNanos : returned.atNanos()) - invoked.atNanos();
    }

    /** Whether the call returned, with any result. */
    public boolean isAnswered() {
        return returned != null;
    }

    public Result result() {
        return returned == null ? Result.INFO : returned.result();
    }

    /** Returns the description of the result, or an empty text. */
    public String detail() {
        return returned == null ? "" : returned.detail();
    }

    public boolean isOk() {
        return result() == Result.OK;
    }

    /** Whether the client may have answered the call from its cache. */
    public boolean isCached() {
        return isCachedAcquire() || action() == Action.CACHED_RELEASE;
    }

    private boolean isCachedAcquire() {
        return action() == Action.CACHED_LOCK || action() == Action.HAND_OFF_LOCK;
    }

    /** Whether the call may have succeeded without an answer of the cluster. */
    public boolean mayBeLocal() {
        return isCached() || action() == Action.ASYNC_RELEASE;
    }

    /** Whether the call releases a hold in the cluster, with or without waiting. */
    public boolean isRelease() {
        return action() == Action.RELEASE || action() == Action.ASYNC_RELEASE;
    }

    /** Whether the call acquires a lock, without reentries, retries and cached locks. */
    public boolean isAcquire() {
        return switch (action()) {
            case LOCK, TRY_LOCK, TIMED_LOCK, TAKE_UP -> true;
            case REENTER,
                    RELEASE,
                    ASYNC_RELEASE,
                    CACHED_LOCK,
                    HAND_OFF_LOCK,
                    CACHED_RELEASE,
                    DETACH,
                    COUNT_DOWN,
                    AWAIT,
                    RESIZE,
                    RETRY,
                    SET_KEY,
                    ACQUIRE_KEY,
                    EXTEND_KEY,
                    DELETE_KEY,
                    GET_KEY,
                    GET_TOKEN,
                    FORCE_RELEASE,
                    SET_QUOTA ->
                    false;
        };
    }

    /** Whether the call is a Redis command that may set a key. */
    public boolean setsKey() {
        return action() == Action.SET_KEY || action() == Action.ACQUIRE_KEY;
    }

    /** Whether the call is a Redis command that may set, extend or delete a key. */
    public boolean changesKey() {
        return setsKey() || action() == Action.EXTEND_KEY || action() == Action.DELETE_KEY;
    }

    /** Whether the call is an acquire that was refused because of a quota. */
    public boolean isOverQuota() {
        return isAcquire() && detail().equals(ErrorCode.LIMIT_REACHED.name());
    }

    /** Whether the call is one of an administrator. */
    public boolean isOfOperator() {
        return action() == Action.FORCE_RELEASE || action() == Action.SET_QUOTA;
    }

    /** Whether the call is a Redis command. */
    public boolean isOfRedis() {
        return changesKey() || action() == Action.GET_KEY || action() == Action.GET_TOKEN;
    }

    /** Whether the call is a Redis command whose condition was not met. */
    public boolean isDeclined() {
        return result() == Result.FAIL && detail().equals(Returned.DECLINED);
    }

    /** Whether the call returned a new hold, from the cluster or from the cache. */
    public boolean isGranted() {
        return isOk() && (isAcquire() || isCachedAcquire());
    }

    /** Returns the number in the answer, such as the granted token, or else that in the request. */
    public long token() {
        return returned == null || returned.token() == 0 ? invoked.token() : returned.token();
    }

    @Override
    public String toString() {
        return "%s's %s of %s (call %d)".formatted(client(), action(), lock(), call());
    }
}
