package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.JRaftServiceFactory;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;

import io.raftlock.server.raft.Tuning;
import io.raftlock.server.raft.storage.DataDirectory;

/** The engine's options; those not set here keep their defaults. */
public final class EngineOptions {
    private static final int CONNECT_TIMEOUT_MILLIS = 250;
    private static final int RPC_TIMEOUT_MILLIS = 2_000;
    private static final int APPLY_BATCH = 128;
    private static final int APPEND_BUFFER_BYTES = 1 << 20;
    private static final long LOGS_IN_MEMORY_BYTES = 128L << 20;
    private static final int RING_BUFFER_SIZE = 4_096;
    private static final int MAX_READ_INDEX_LAG = 10_000;

    /**
     * The maximum number of entries in one append request. Kept low because the leader reads a
     * lagging follower's entries from disk while holding the lock of that follower's replicator.
     * Proposals and reads may have to wait for that lock.
     */
    private static final int ENTRIES_PER_APPEND = 128;

    /**
     * With {@link #BYTES_PER_APPEND}, bounds what is in flight to a follower to about 1 MiB. The
     * bound is low because data in flight delays new entries, and must be resent after a failure.
     */
    private static final int APPENDS_IN_FLIGHT = 8;

    private static final int BYTES_PER_APPEND = 64 << 10;

    /**
     * The timeout for a whole snapshot transfer. The receiver gives up by itself when no more data
     * arrives.
     */
    private static final int SNAPSHOT_TIMEOUT_MILLIS = 3_600_000;

    private static final int RPC_THREADS = 16;

    /** Kept low, since each heartbeat wakes threads on otherwise idle nodes. */
    private static final int MIN_HEARTBEATS_PER_TIMEOUT = 5;

    /**
     * The longest heartbeat interval. It is well below the shortest configurable election timeout,
     * so that nodes with different timeouts work together while the setting is being changed.
     */
    static final int MAX_HEARTBEAT_MILLIS = 160;

    private EngineOptions() {}

    /**
     * Sets the options of a node, and returns them.
     *
     * @param members the voters of a new cluster; the engine ignores them if there is a log
     */
    public static NodeOptions set(
            NodeOptions options,
            Tuning tuning,
            Configuration members,
            DataDirectory data,
            StateMachine machine,
            JRaftServiceFactory storage) {
        options.setFsm(machine);
        options.setInitialConf(members);
        options.setServiceFactory(storage);
        options.setLogUri(data.log().toString());
        options.setRaftMetaUri(data.meta().toString());
        options.setSnapshotUri(data.snapshot().toString());
        options.setElectionTimeoutMs(tuning.electionTimeoutMillis());
        options.setSnapshotIntervalSecs(tuning.snapshotIntervalSeconds());
        options.setSnapshotLogIndexMargin(tuning.snapshotMargin());
        options.setDisableCli(true);
        options.setRaftRpcThreadPoolSize(RPC_THREADS);
        // Keep this timeout short, because the engine connects to peers with the node's write lock
        // held.
        options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MILLIS);
        options.setRpcDefaultTimeout(RPC_TIMEOUT_MILLIS);
        options.setRpcInstallSnapshotTimeout(SNAPSHOT_TIMEOUT_MILLIS);
        options.setAppendEntriesExecutors(EngineThreads.APPEND_RESPONSES);
        options.setRaftOptions(raftOptions(tuning));
        return options;
    }

    private static RaftOptions raftOptions(Tuning tuning) {
        RaftOptions options = new RaftOptions();
        options.setMaxElectionDelayMs(tuning.electionDelayMillis());
        options.setElectionHeartbeatFactor(
                Math.max(
                        MIN_HEARTBEATS_PER_TIMEOUT,
                        (tuning.electionTimeoutMillis() - 1) / MAX_HEARTBEAT_MILLIS + 1));
        // Pipelining affects only the receiver, where it can cause a 15 s stall after a connection
        // reset.
        options.setReplicatorPipeline(false);
        options.setMaxReplicatorInflightMsgs(APPENDS_IN_FLIGHT);
        options.setMaxBodySize(BYTES_PER_APPEND);
        // The engine would compute this checksum byte by byte, three times per entry. Entries are
        // already protected by frame checksums on the network and by RocksDB's on disk.
        options.setEnableLogEntryChecksum(false);
        options.setSync(true);
        options.setApplyBatch(APPLY_BATCH);
        options.setMaxEntriesSize(ENTRIES_PER_APPEND);
        options.setMaxAppendBufferSize(APPEND_BUFFER_BYTES);
        options.setMaxLogsInMemoryBytes(LOGS_IN_MEMORY_BYTES);
        options.setDisruptorBufferSize(RING_BUFFER_SIZE);
        options.setMaxReadIndexLag(MAX_READ_INDEX_LAG);
        options.setOpenStatistics(false);
        return options;
    }
}
