package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;

import java.util.concurrent.TimeUnit;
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

    private final String self;
    private final LongSupplier nanoTime;
    private long lastRequestNanos;
    private LogId lastEntryAtRequest = new LogId();
    private long lastGrantNanos;

    /**
     * Creates the instance that a node's RPC client and RPC server share.
     *
     * @param self this node's address, as it appears in the node's own vote requests
     */
    PreVoteTies(String self, LongSupplier nanoTime) {
        this.self = self;
        this.nanoTime = nanoTime;
        lastRequestNanos = nanoTime.getAsLong() - TIE_WINDOW_NANOS;
        lastGrantNanos = lastRequestNanos;
    }

    /**
     * Returns whether this node may request pre-votes, and records the request if so. The result is
     * false if this node has just granted a pre-vote to another node.
     */
    synchronized boolean mayRequest(RequestVoteRequest request) {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - lastGrantNanos < TIE_WINDOW_NANOS) {
            return false;
        }
        lastRequestNanos = nowNanos;
        lastEntryAtRequest = endOfLog(request);
        return true;
    }

    /**
     * Returns whether this node may grant the pre-vote, and records the grant if so. The result is
     * false if this node has just requested pre-votes itself and wins the tie. This node wins if
     * its address sorts first and its log is at least as up-to-date as the requester's.
     */
    synchronized boolean mayGrant(RequestVoteRequest request) {
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - lastRequestNanos < TIE_WINDOW_NANOS
                && self.compareTo(request.getServerId()) <= 0
                && endOfLog(request).compareTo(lastEntryAtRequest) <= 0) {
            return false;
        }
        lastGrantNanos = nowNanos;
        return true;
    }

    private static LogId endOfLog(RequestVoteRequest request) {
        return new LogId(request.getLastLogIndex(), request.getLastLogTerm());
    }
}
