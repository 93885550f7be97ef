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
 * election timeout. This node always yields to a node with a more up-to-date log, because that node
 * would never vote for this one.
 *
 * <p>This class only denies pre-votes, which ask whether an election could succeed, and are not
 * binding: denying one can delay an election, but never leads to two leaders. Thread-safe.
 */
final class PreVoteTies {
    /**
     * The period within which two pre-votes count as a tie. It is longer than a pre-vote plus the
     * following vote, but much shorter than an election timeout.
     */
    private static final long TIE_WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** This node's latest pre-vote activity, kept in one object so that it changes atomically. */
    private record Activity(long lastRequestNanos, LogId lastEntryAtRequest, long lastGrantNanos) {}

    private final String self;
    private final LongSupplier nanoTime;
    private final AtomicReference<Activity> lastActivity;

    /**
     * Creates the instance that a node's RPC client and RPC server share.
     *
     * @param self this node's address, as it appears in the node's own vote requests
     */
    PreVoteTies(String self, LongSupplier nanoTime) {
        this.self = self;
        this.nanoTime = nanoTime;
        long longAgo = nanoTime.getAsLong() - TIE_WINDOW_NANOS;
        lastActivity = new AtomicReference<>(new Activity(longAgo, new LogId(), longAgo));
    }

    /**
     * Returns whether this node may request pre-votes, and records the request if so. The result is
     * false if this node has just granted a pre-vote to another node.
     */
    boolean mayRequest(RequestVoteRequest request) {
        long nowNanos = nanoTime.getAsLong();
        Activity activity = currentActivity();
        while (!isRecent(activity.lastGrantNanos, nowNanos)) {
            if (lastActivity.compareAndSet(
                    activity, new Activity(nowNanos, endOfLog(request), activity.lastGrantNanos))) {
                return true;
            }
            activity = currentActivity();
        }
        return false;
    }

    /**
     * Returns whether this node may grant the pre-vote, and records the grant if so. The result is
     * false if this node has just requested pre-votes itself and wins the tie. This node wins if
     * its address sorts first and its log is at least as up-to-date as the requester's.
     */
    boolean mayGrant(RequestVoteRequest request) {
        long nowNanos = nanoTime.getAsLong();
        Activity activity = currentActivity();
        while (!isRecent(activity.lastRequestNanos, nowNanos)
                || self.compareTo(request.getServerId()) > 0
                || endOfLog(request).compareTo(activity.lastEntryAtRequest) > 0) {
            if (lastActivity.compareAndSet(
                    activity,
                    new Activity(
                            activity.lastRequestNanos, activity.lastEntryAtRequest, nowNanos))) {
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
        return nowNanos - nanos < TIE_WINDOW_NANOS;
    }
}
