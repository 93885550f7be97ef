package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import com.alipay.sofa.jraft.util.ThreadPoolsFactory;

import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.storage.Disks;
import io.raftlock.thread.Daemons;
import io.raftlock.thread.GrowingPool;
import io.raftlock.thread.TimerThread;

import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RateLimiter;
import org.rocksdb.WALRecoveryMode;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;

/** JRaft's JVM-wide settings, storage options and thread pools. */
public final class Engine {
    private static final int CALLBACK_THREADS = 16;
    private static final int RPC_THREADS = 16;

    /**
     * The maximum number of requests, such as votes and reads, that may wait for a thread. Further
     * requests are refused.
     */
    private static final int RPC_QUEUE_CAPACITY = 1_024;

    private static final long MAX_WAL_BYTES = 128L << 20;

    /** RocksDB reserves a little more than this for each WAL file, even on an idle node. */
    private static final long WRITE_BUFFER_BYTES = 16L << 20;

    /**
     * The write rate limit for all SST files of this JVM together. Written at full speed, a file of
     * tens of MiB would delay the fsyncs of entries, including those of other nodes on the same
     * disk.
     */
    private static final long TABLE_BYTES_PER_SECOND = 64L << 20;

    /** The rate limiter's refill period, short enough to keep each burst below 1 MiB. */
    private static final long TABLE_REFILL_MICROS = 10_000;

    private static final int MAX_INFO_LOG_FILES = 10;
    private static final long INFO_LOG_BYTES = 4L << 20;

    private static final Map<String, ThreadPoolExecutor> CALLBACK_POOLS = new ConcurrentHashMap<>();

    private static boolean isStoragePrepared;

    /** System properties of JRaft, which it reads once, when the classes that use them load. */
    static final Map<String, String> JRAFT_PROPERTIES =
            Map.of(
                    // Disable buffer caching. Each thread that has ever sent entries would keep
                    // buffers as large as the largest request: megabytes that count towards no
                    // memory limit.
                    "jraft.max_collector_size_per_thread", "0");

    static {
        JRAFT_PROPERTIES.forEach(Engine::setDefault);
        // The transport's DuplicateFields rejects the input that protobuf warns of. The warning
        // would be formatted anew for every message.
        setDefault("com.google.protobuf.use_unsafe_pre22_gencode", "true");
    }

    private Engine() {}

    /**
     * Loads RocksDB and sets its options. Must be called before the first node starts.
     *
     * @param dataDir where to unpack RocksDB if the temporary directory is read-only, full or
     *     mounted noexec
     * @throws NodeStartException if RocksDB cannot run on this machine
     */
    public static synchronized void prepareStorage(Path dataDir) throws NodeStartException {
        if (!isStoragePrepared) {
            RocksLibrary.load(
                    Path.of(System.getProperty("java.io.tmpdir")), Disks.nearestExisting(dataDir));
            registerStorageOptions();
            isStoragePrepared = true;
        }
    }

    /** Builds the reflection tables that the engine needs for the responses in an election. */
    public static void warmUp() {
        Stream.of(
                        RpcRequests.RequestVoteResponse.getDefaultInstance(),
                        RpcRequests.AppendEntriesResponse.getDefaultInstance(),
                        RpcRequests.TimeoutNowResponse.getDefaultInstance())
                .forEach(
                        response -> {
                            Object _ = response.getDescriptorForType();
                        });
    }

    private static void setDefault(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    private static void registerStorageOptions() {
        // The manifest then lists every write-ahead file but the newest, so that RocksDB notices
        // if one is missing or shortened. The Java API has no setter for these options.
        Properties tracking = new Properties();
        tracking.setProperty("track_and_verify_wals_in_manifest", "true");
        // Otherwise an older file stays open until its flush, and each write lists it again, which
        // is a second sync.
        tracking.setProperty("background_close_inactive_wals", "true");
        DBOptions options =
                DBOptions.getDBOptionsFromProps(tracking)
                        .setCreateIfMissing(true)
                        .setCreateMissingColumnFamilies(true);
        // The default silently drops everything after a damaged record, even acknowledged entries.
        // This mode refuses to open the log, unless the damage is a torn last write.
        options.setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
        options.setMaxTotalWalSize(MAX_WAL_BYTES);
        // Compaction keeps RocksDB's default of merging two SST files at a time. Merging more would
        // write less in total, but the log would need up to twice the disk space, with no gain in
        // throughput.
        options.setRateLimiter(new RateLimiter(TABLE_BYTES_PER_SECOND, TABLE_REFILL_MICROS));
        // RocksDB ends the process if one of its threads is refused.
        options.setMaxFileOpeningThreads(1);
        options.setKeepLogFileNum(MAX_INFO_LOG_FILES);
        options.setMaxLogFileSize(INFO_LOG_BYTES);
        StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, options);
        ColumnFamilyOptions family =
                StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
                        .setWriteBufferSize(WRITE_BUFFER_BYTES)
                        // A Bloom filter would take 2 MiB per memtable, for reads that are rare.
                        .setMemtablePrefixBloomSizeRatio(0);
        StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, family);
    }

    /**
     * Returns the threads that run callbacks of this cluster's nodes in this JVM. They replace
     * JRaft's own pool, which has no queue and so may reject tasks. A single rejected task can stop
     * replication for good, and leave a gap in the log on disk.
     */
    public static ThreadPoolExecutor callbacks(String cluster) {
        return CALLBACK_POOLS.computeIfAbsent(cluster, Engine::registerCallbacks);
    }

    private static ThreadPoolExecutor registerCallbacks(String cluster) {
        ThreadPoolExecutor pool =
                new EnginePool(CALLBACK_THREADS, Daemons.numbered("raft-callback"));
        ThreadPoolsFactory.registerThreadPool(cluster, pool);
        return pool;
    }

    /** Returns a new pool for peer requests whose handlers can block. */
    public static ThreadPoolExecutor rpc() {
        return new GrowingPool(
                RPC_THREADS,
                new LinkedBlockingQueue<>(RPC_QUEUE_CAPACITY),
                Daemons.numbered("raft-rpc"));
    }

    /** Returns a new executor that writes a node's snapshots, one at a time. */
    public static ThreadPoolExecutor snapshots() {
        return new GrowingPool(1, "raft-snapshot");
    }

    /**
     * Returns a new single-thread executor for election tasks. Shutdown drops tasks not yet due.
     */
    public static ScheduledExecutorService elections() {
        ScheduledThreadPoolExecutor executor = new TimerThread("raft-election");
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    /** Returns a new single-thread executor for a node's stall detection. */
    public static ScheduledExecutorService progress() {
        return new TimerThread("raft-progress");
    }
}
