package io.raftlock.server.operator;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.net.NodeFacts;
import io.raftlock.server.raft.membership.Lineage;
import io.raftlock.server.startup.Exposure;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.thread.Daemons;
import io.raftlock.thread.GrowingPool;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Describes this node to clients. Requests for its status or the member list can be slow, so they
 * are handled on dedicated threads.
 */
public final class NodeDescription implements NodeFacts, AutoCloseable {
    private static final int MAX_QUEUED_REQUESTS = 64;

    private final NodeConfig config;
    private final Exposure exposure;
    private final ReplicatedLog log;
    private final Supplier<Optional<Lineage>> lineage;
    private final @Nullable NodeTls tls;
    private final long startedEpochMillis = System.currentTimeMillis();

    /** Owned by the {@link #statusExecutor} thread. */
    private @Nullable StateSummary lastSummary;

    private final ThreadPoolExecutor statusExecutor = newSingleThreadExecutor("status");

    /**
     * Lists the members on a separate thread, because the engine may block that call for as long as
     * a disk stalls.
     */
    private final ThreadPoolExecutor membersExecutor = newSingleThreadExecutor("members");

    public NodeDescription(
            NodeConfig config,
            Exposure exposure,
            ReplicatedLog log,
            Supplier<Optional<Lineage>> lineage,
            @Nullable NodeTls tls) {
        this.tls = tls;
        this.exposure = exposure;
        this.lineage = lineage;
        this.config = config;
        this.log = log;
    }

    private static ThreadPoolExecutor newSingleThreadExecutor(String name) {
        return new GrowingPool(
                1, new ArrayBlockingQueue<>(MAX_QUEUED_REQUESTS), Daemons.factory(name));
    }

    @Override
    public String nodeId() {
        return config.nodeId();
    }

    @Override
    public ClusterIdentity identity() {
        Optional<Lineage> ofMember = lineage.get();
        Lineage known = ofMember.orElse(Lineage.NONE);
        return new ClusterIdentity(
                config.cluster(),
                known.clusterId(),
                ofMember.isPresent(),
                ownAddress(),
                known.disks(),
                known.predecessors());
    }

    @Override
    public Response info() {
        int format = log.read(LockStateMachine::format);
        // True if a hold-format setting, here or on another member, caps the log format.
        boolean isFormatHeldBack =
                config.formatLimit() < Formats.NEWEST
                        || log.unheldFormatOfAll() < log.formatOfAll();
        return new Response.NodeInfo(
                ServerMetrics.VERSION,
                startedEpochMillis,
                format,
                Formats.NEWEST,
                isFormatHeldBack && format < Formats.NEWEST);
    }

    @Override
    public List<String> certificateWarnings() {
        return tls == null ? List.of() : tls.status().expiryWarnings(Instant.now());
    }

    @Override
    public String exposure() {
        return exposure.describe(log);
    }

    @Override
    public boolean isClosed() {
        return exposure.isClosed();
    }

    @Override
    public KeyLimits keyLimits() {
        return new KeyLimits(
                config.get(ConfigKeys.REDIS_MAX_TTL).toMillis(),
                config.get(ConfigKeys.REDIS_ALLOW_NO_EXPIRY),
                config.redisRestoreGrace().toMillis(),
                /* longestMillis= */ 0);
    }

    @Override
    public String redisAddress() {
        return config.advertisedRedisAddress().map(HostPort::toString).orElse("");
    }

    @Override
    public String ownAddress() {
        return config.self().client().toString();
    }

    /** Returns the client address of another member; empty for this node or an unknown member. */
    @Override
    public String addressOfOther(String memberId) {
        // A node that cannot confirm its leadership must not redirect clients to itself.
        if (memberId.isEmpty() || memberId.equals(config.nodeId())) {
            return "";
        }
        return log.read(LockStateMachine::membership)
                .member(memberId)
                .map(MemberRecord::clientAddress)
                .orElseGet(() -> configuredAddress(memberId));
    }

    /**
     * Returns a member's address from the configuration. The replicated state has no member list
     * until the first leader has recorded it.
     */
    private String configuredAddress(String memberId) {
        return config.members().stream()
                .filter(member -> member.id().equals(memberId))
                .map(member -> member.client().toString())
                .findFirst()
                .orElse("");
    }

    /** Returns why the session TTL is not allowed, or empty if it is. */
    @Override
    public Optional<String> objectionToTtl(long ttlMillis) {
        Duration ttl = Duration.ofMillis(ttlMillis);
        Duration min = config.get(ConfigKeys.MIN_TTL);
        Duration max = config.get(ConfigKeys.MAX_TTL);
        if (min.compareTo(ttl) <= 0 && ttl.compareTo(max) <= 0) {
            return Optional.empty();
        }
        return Optional.of(
                ("found a session TTL of %s, expected %s to %s: ask for another TTL, or change"
                                + " session.min-ttl and session.max-ttl of all nodes")
                        .formatted(
                                DurationText.format(ttl),
                                DurationText.format(min),
                                DurationText.format(max)));
    }

    @Override
    public void status(Consumer<Response> callback) {
        answerAsync(statusExecutor, this::status, callback);
    }

    @Override
    public void members(Consumer<Response> callback) {
        answerAsync(
                membersExecutor,
                () -> new Response.Members(config.self().raft().toString(), log.memberAddresses()),
                callback);
    }

    private static void answerAsync(
            Executor executor, Supplier<Response> query, Consumer<Response> callback) {
        try {
            executor.execute(() -> callback.accept(query.get()));
        } catch (RejectedExecutionException queueFull) {
            callback.accept(
                    new Response.Refused(ErrorCode.BUSY, "too many status requests at once"));
        }
    }

    private Response status() {
        Leadership leadership = log.leadership();
        StateSummary summary = summary();
        return new Response.NodeStatus(
                config.nodeId(),
                leadership.role(),
                leadership.term(),
                leadership.leaderId(),
                summary.appliedIndex(),
                summary.digest(),
                summary.sessions(),
                summary.holds(),
                summary.waiters());
    }

    /**
     * Returns a summary of the state. This is slow for a large state, so the result is cached for
     * ten times as long as it took to compute.
     */
    private StateSummary summary() {
        StateSummary cachedSummary = lastSummary;
        if (cachedSummary != null && cachedSummary.isFresh(System.nanoTime())) {
            return cachedSummary;
        }
        long nowNanos = System.nanoTime();
        StateSummary newSummary = StateSummary.of(log.read(LockStateMachine::snapshot), nowNanos);
        if (cachedSummary != null && newSummary.appliedIndex() < cachedSummary.appliedIndex()) {
            // The state is empty while a snapshot from the leader is being loaded.
            return cachedSummary;
        }
        lastSummary = newSummary;
        return newSummary;
    }

    private record StateSummary(
            long appliedIndex,
            String digest,
            int sessions,
            int holds,
            int waiters,
            long startNanos,
            long durationNanos) {
        private static final int CACHE_TIME_FACTOR = 10;

        static StateSummary of(Snapshot state, long startNanos) {
            return new StateSummary(
                    state.appliedIndex(),
                    StateDigest.of(state),
                    state.sessions().size(),
                    state.locks().size(),
                    state.locks().stream().mapToInt(lock -> lock.waiters().size()).sum(),
                    startNanos,
                    System.nanoTime() - startNanos);
        }

        boolean isFresh(long nowNanos) {
            return nowNanos - startNanos < CACHE_TIME_FACTOR * durationNanos;
        }
    }

    @Override
    public void close() {
        statusExecutor.shutdownNow();
        membersExecutor.shutdownNow();
    }
}
