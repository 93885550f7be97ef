package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.google.protobuf.Message;

import io.raftlock.server.raft.engine.Heartbeats;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The outcomes of the latest requests from a leader to one follower, as either of them sees them.
 * Requests other than appends and snapshots are ignored. Thread-safe; takes no locks.
 */
public final class ReplicationTrace {
    /** A leader sends several heartbeats a second, so after this time it has stopped sending. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile long lastRequestNanos = System.nanoTime() - SILENCE_NANOS;
    private volatile long acknowledgedIndex;
    private volatile long firstCommitIndex = -1;
    private volatile boolean isSnapshotInFlight;

    // Why the latest request of each kind failed, or null.
    private volatile @Nullable String heartbeatFailure;
    private volatile @Nullable String appendFailure;
    private volatile @Nullable String snapshotFailure;

    void started(Message request) {
        if (request instanceof InstallSnapshotRequest) {
            isSnapshotInFlight = true;
        } else if (request instanceof AppendEntriesRequest) {
            lastRequestNanos = System.nanoTime();
        }
    }

    void answered(Message request, Object response) {
        ended(request, failureIn(response));
    }

    void failed(Message request, Throwable failure) {
        ended(request, failure.getMessage() == null ? failure.toString() : failure.getMessage());
    }

    private void ended(Message request, @Nullable String failure) {
        if (request instanceof InstallSnapshotRequest install) {
            isSnapshotInFlight = false;
            snapshotFailure = failure;
            if (failure == null) {
                acknowledgedIndex = install.getMeta().getLastIncludedIndex();
            }
        } else if (request instanceof AppendEntriesRequest append) {
            if (Heartbeats.isHeartbeat(append)) {
                heartbeatFailure = failure;
            } else {
                appendFailure = failure;
            }
            if (failure == null) {
                accepted(append);
            }
        }
    }

    private void accepted(AppendEntriesRequest append) {
        if (firstCommitIndex < 0) {
            firstCommitIndex = append.getCommittedIndex();
        }
        if (append.getEntriesCount() > 0) {
            acknowledgedIndex = append.getPrevLogIndex() + append.getEntriesCount();
            snapshotFailure = null;
        }
    }

    private static @Nullable String failureIn(Object response) {
        if (response instanceof AppendEntriesResponse append && !append.getSuccess()) {
            return append.hasErrorResponse()
                    ? append.getErrorResponse().getErrorMsg()
                    : "the logs or the terms do not match";
        }
        if (response instanceof InstallSnapshotResponse install && !install.getSuccess()) {
            return install.hasErrorResponse()
                    ? install.getErrorResponse().getErrorMsg()
                    : "the terms do not match";
        }
        return response instanceof ErrorResponse error ? error.getErrorMsg() : null;
    }

    /** Returns the last index that the follower has acknowledged, or 0. */
    public long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** Returns the leader's commit index in the first request that the follower accepted. */
    public OptionalLong firstCommitIndex() {
        long index = firstCommitIndex;
        return index < 0 ? OptionalLong.empty() : OptionalLong.of(index);
    }

    /**
     * Explains why the follower acknowledges no entries. Returns empty if there have been no recent
     * requests, which only the caller can explain.
     */
    public Optional<String> obstacle(long nowNanos) {
        if (nowNanos - lastRequestNanos >= SILENCE_NANOS) {
            return Optional.empty();
        }
        List<String> findings = new ArrayList<>();
        addFailure(findings, "append", appendFailure);
        addFailure(findings, "snapshot transfer", snapshotFailure);
        addFailure(findings, "heartbeat", heartbeatFailure);
        if (isSnapshotInFlight) {
            findings.add("a snapshot is still being transferred or loaded");
        }
        return Optional.of(
                findings.isEmpty()
                        ? "heartbeats succeed, but no entries arrive"
                        : String.join("; ", findings));
    }

    private static void addFailure(List<String> findings, String kind, @Nullable String failure) {
        if (failure != null) {
            findings.add("the last %s failed (%s)".formatted(kind, failure));
        }
    }
}
