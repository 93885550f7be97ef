package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Observes what a leader sends to its followers and what they acknowledge, and can {@linkplain
 * #setWithdrawn withdraw} a node from leadership. Takes no engine locks, so it works while the
 * engine is blocked. Thread-safe.
 */
public final class Replication {
    /**
     * The number of the protobuf field that carries the {@link #acknowledgedIndex} in an append
     * request. The engine ignores this field.
     */
    private static final int ACKNOWLEDGED_FIELD = 100;

    /** A follower that has acknowledged no entries for this long is not catching up. */
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * The last entry that a follower has acknowledged as synced.
     *
     * @param peerId the follower's peer id, which distinguishes a replacement at the same address
     * @param term the leader's term; in a later term, the entry may legitimately be truncated
     * @param isBehindSnapshot whether the leader's snapshot already extended past the entry when it
     *     was acknowledged
     */
    private record Match(
            String peerId,
            long term,
            long index,
            boolean isBehindSnapshot,
            long acknowledgedNanos) {
        boolean isFor(AppendEntriesRequest request) {
            return term == request.getTerm() && peerId.equals(request.getPeerId());
        }
    }

    private final Map<Endpoint, Match> matches = new ConcurrentHashMap<>();
    private final Map<Endpoint, ReplicationTrace> traces = new ConcurrentHashMap<>();
    private final AtomicInteger snapshotTransfers = new AtomicInteger();
    private volatile boolean isWithdrawn;
    private volatile boolean isDeferring;
    private volatile long snapshotIndex;

    /**
     * The index of a snapshot that a follower could not install. That snapshot may be damaged, so
     * sending it again does not count as {@linkplain #isFollowerCatchingUp catching up}.
     */
    private volatile long rejectedSnapshotIndex;

    /**
     * Sets whether this node is withdrawn from leadership. A withdrawn node sends nothing that
     * would keep the others from electing a leader, and does not run for election. It still votes
     * and follows.
     */
    public void setWithdrawn(boolean withdrawn) {
        isWithdrawn = withdrawn;
    }

    boolean isWithdrawn() {
        return isWithdrawn;
    }

    /** Sets whether this node refrains from running for election. It still votes. */
    public void setDeferring(boolean deferring) {
        isDeferring = deferring;
    }

    /** Whether the request must not be sent because this node is withdrawn or deferring. */
    boolean suppresses(Message request) {
        if (request instanceof RequestVoteRequest vote) {
            return vote.getPreVote() && (isWithdrawn || isDeferring);
        }
        return isWithdrawn
                && (request instanceof AppendEntriesRequest
                        || request instanceof InstallSnapshotRequest);
    }

    /** Returns the last index that the follower has acknowledged in that term, or 0. */
    public long acknowledgedBy(PeerId follower, long term) {
        Match match = matches.get(follower.getEndpoint());
        return match != null && match.term == term ? match.index : 0;
    }

    /** Returns what became of the entries and snapshots that this node has sent to the peer. */
    public ReplicationTrace traceOf(Endpoint peer) {
        return traces.computeIfAbsent(peer, any -> new ReplicationTrace());
    }

    /** Sets the last index of this node's snapshot. */
    public void setSnapshot(long index) {
        snapshotIndex = index;
    }

    /**
     * Whether a follower is receiving a snapshot, or entries that the next snapshot would truncate.
     */
    public boolean isFollowerCatchingUp() {
        long now = System.nanoTime();
        return (snapshotTransfers.get() > 0 && rejectedSnapshotIndex != snapshotIndex)
                || matches.values().stream()
                        .anyMatch(
                                match ->
                                        match.isBehindSnapshot
                                                && now - match.acknowledgedNanos < IDLE_NANOS);
    }

    /**
     * Returns the last index that the receiver acknowledged in the request's term, or 0 if the
     * request does not carry it.
     */
    public static long acknowledgedIndex(AppendEntriesRequest request) {
        List<Long> values = request.getUnknownFields().getField(ACKNOWLEDGED_FIELD).getVarintList();
        return values.isEmpty() ? 0 : values.get(0);
    }

    /**
     * Adds the {@link #acknowledgedIndex} to a heartbeat, or to a probe for the end of the
     * follower's log.
     */
    Message withAcknowledgedIndex(Endpoint peer, Message request) {
        if (!(request instanceof AppendEntriesRequest append) || append.getEntriesCount() > 0) {
            return request;
        }
        Match match = matches.get(peer);
        if (match == null || !match.isFor(append)) {
            return request;
        }
        UnknownFieldSet.Field index =
                UnknownFieldSet.Field.newBuilder().addVarint(match.index).build();
        return append.toBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(ACKNOWLEDGED_FIELD, index).build())
                .build();
    }

    /**
     * Records that a request is being sent. Must be followed by exactly one call of {@link
     * #requestEnded}.
     */
    void requestStarted(Message request) {
        if (request instanceof InstallSnapshotRequest) {
            snapshotTransfers.incrementAndGet();
        }
    }

    void requestEnded(Endpoint peer, Message request, @Nullable Object response) {
        if (request instanceof InstallSnapshotRequest install) {
            snapshotTransfers.decrementAndGet();
            if (response != null
                    && !(response instanceof InstallSnapshotResponse result
                            && result.getSuccess())) {
                rejectedSnapshotIndex = install.getMeta().getLastIncludedIndex();
            }
        } else if (request instanceof AppendEntriesRequest append
                && response instanceof AppendEntriesResponse result
                && result.getSuccess()
                && append.getEntriesCount() > 0) {
            long index = append.getPrevLogIndex() + append.getEntriesCount();
            matches.put(
                    peer,
                    new Match(
                            append.getPeerId(),
                            append.getTerm(),
                            index,
                            index < snapshotIndex,
                            System.nanoTime()));
        }
    }

    /** Returns a callback that calls {@link #requestEnded} before the engine learns the outcome. */
    InvokeCallback observe(Endpoint peer, Message request, InvokeCallback engineCallback) {
        ReplicationTrace trace = traceOf(peer);
        trace.started(request);
        return new InvokeCallback() {
            @Override
            public void complete(@Nullable Object response, @Nullable Throwable failure) {
                requestEnded(peer, request, response);
                if (failure != null) {
                    trace.failed(request, failure);
                } else if (response != null) {
                    trace.answered(request, response);
                }
                engineCallback.complete(response, failure);
            }

            @Override
            public @Nullable Executor executor() {
                return engineCallback.executor();
            }
        };
    }

    /** Forgets former members. */
    void retain(Collection<Endpoint> peers) {
        matches.keySet().retainAll(peers);
        traces.keySet().retainAll(peers);
    }
}
