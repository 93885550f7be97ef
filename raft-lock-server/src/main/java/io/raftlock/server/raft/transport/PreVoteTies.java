package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Avoids split votes by letting one node go first when several lose their leader at the same
 * moment. Otherwise all would vote for themselves, and the cluster would have no leader for another
 * election timeout. A node with a longer log always goes first, as this node would never get its
 * vote.
 *
 * <p>This class only denies pre-votes, which ask whether an election could succeed, and are not
 * binding: denying one can delay an election, but never leads to two leaders. Thread-safe.
 */
final class PreVoteTies {
    /** Longer than a pre-vote and the vote after it, much shorter than an election timeout. */
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * When this node last requested pre-votes and with which last entry, and when it last granted
     * one. They are in one object, so that they change atomically.
     */
    private record Activity(long requestedNanos, LogId lastEntry, long grantedNanos) {}

    private final String self;
    private final LongSupplier nanoTime;
    private final AtomicReference<Activity> lastActivity;

    /**
     * Creates the object that a node's client and server share.
     *
     * @param self the address in this node's requests
     */
    PreVoteTies(String self, LongSupplier nanoTime) {
        this.self = self;
        this.nanoTime = nanoTime;
        long longAgo = nanoTime.getAsLong() - WINDOW_NANOS;
        lastActivity = new AtomicReference<>(new Activity(longAgo, new LogId(), longAgo));
    }

    /** Whether this node may request pre-votes: not right after it has granted one. */
    boolean mayRequest(RequestVoteRequest request) {
        long nowNanos = nanoTime.getAsLong();
        Activity activity = currentActivity();
        while (!isRecent(activity.grantedNanos, nowNanos)) {
            if (lastActivity.compareAndSet(
                    activity, new Activity(nowNanos, endOfLog(request), activity.grantedNanos))) {
                return true;
            }
            activity = currentActivity();
        }
        return false;
    }

    /**
     * Whether this node may grant the pre-vote: not if it has just requested pre-votes itself and
     * goes first. It goes first if its address sorts first and the requester's log is no newer.
     */
    boolean mayGrant(RequestVoteRequest request) {
        long nowNanos = nanoTime.getAsLong();
        Activity activity = currentActivity();
        while (!isRecent(activity.requestedNanos, nowNanos)
                || self.compareTo(request.getServerId()) > 0
                || endOfLog(request).compareTo(activity.lastEntry) > 0) {
            if (lastActivity.compareAndSet(
                    activity,
                    new Activity(activity.requestedNanos, activity.lastEntry, nowNanos))) {
                return true;
            }
            activity = currentActivity();
        }
        return false;
    }

    private static LogId endOfLog(RequestVoteRequest request) {
        return new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    }

    private Activity currentActivity() {
        return Objects.requireNonNull(lastActivity.get());
    }

    private static boolean isRecent(long nanos, long nowNanos) {
        return nowNanos - nanos < WINDOW_NANOS;
    }
}
