package io.raftlock.server;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.HostPort;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.config.ServerConfig;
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

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What a node tells about itself. Slow answers are computed on threads of their own. */
final class NodeDescription implements NodeFacts, AutoCloseable {
    private static final int MAX_WAITING = 64;
    private static final long IDLE_SECONDS = 10;

    private final NodeConfig whole;
    private final ServerConfig config;
    private final ReplicatedLog log;
    private final long startedEpochMillis = System.currentTimeMillis();

    /** Owned by the thread that computes digests. */
    private @Nullable StateSummary last;

    private final ThreadPoolExecutor digests = thread("status");

    /** A thread of its own, since the engine may block it for as long as a disk stalls. */
    private final ThreadPoolExecutor members = thread("members");

    NodeDescription(NodeConfig whole, ReplicatedLog log) {
        this.whole = whole;
        this.config = whole.server();
        this.log = log;
    }

    private static ThreadPoolExecutor thread(String name) {
        ThreadPoolExecutor one =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(MAX_WAITING),
                        task -> {
                            Thread thread = new Thread(task, name);
                            thread.setDaemon(true);
                            return thread;
                        });
        one.allowCoreThreadTimeOut(true);
        return one;
    }

    @Override
    public Response welcome(int version) {
        return new Response.Welcome(version, config.nodeId());
    }

    @Override
    public Response info() {
        int format = log.read(LockStateMachine::format);
        boolean isHeld =
                whole.formatLimit() < Formats.NEWEST || log.unheldFormatOfAll() < log.formatOfAll();
        return new Response.NodeInfo(
                ServerMetrics.VERSION,
                startedEpochMillis,
                format,
                Formats.NEWEST,
                isHeld && format < Formats.NEWEST);
    }

    @Override
    public String exposure() {
        return Exposure.of(whole, log).orElse("");
    }

    @Override
    public KeyLimits keyLimits() {
        return new KeyLimits(
                whole.redis().maxTtl().toMillis(),
                whole.redis().allowsNoExpiry(),
                whole.redisOptions().grace().toMillis(),
                0);
    }

    @Override
    public String redisAddress() {
        return whole.advertisedRedisAddress().map(HostPort::toString).orElse("");
    }

    @Override
    public String ownAddress() {
        return config.self().client().toString();
    }

    @Override
    public String addressOfOther(String memberId) {
        // A node that cannot confirm that it leads must not send its clients to itself.
        if (memberId.isEmpty() || memberId.equals(config.nodeId())) {
            return "";
        }
        return log.read(LockStateMachine::membership)
                .member(memberId)
                .map(MemberRecord::clientAddress)
                .orElseGet(() -> configuredAddress(memberId));
    }

    /** The replicated state has no members while a node of an older version is among them. */
    private String configuredAddress(String memberId) {
        return config.members().stream()
                .filter(member -> member.id().equals(memberId))
                .map(member -> member.client().toString())
                .findFirst()
                .orElse("");
    }

    @Override
    public Optional<String> objectionToTtl(long ttlMillis) {
        Duration asked = Duration.ofMillis(ttlMillis);
        Duration min = config.session().min();
        Duration max = config.session().max();
        if (min.compareTo(asked) <= 0 && asked.compareTo(max) <= 0) {
            return Optional.empty();
        }
        return Optional.of(
                ("found a session TTL of %s, expected %s to %s: change the client's sessionTtl, or"
                                + " session.min-ttl and session.max-ttl of all nodes")
                        .formatted(
                                DurationText.format(asked),
                                DurationText.format(min),
                                DurationText.format(max)));
    }

    @Override
    public void status(Consumer<Response> answer) {
        answer(digests, this::status, answer);
    }

    @Override
    public void members(Consumer<Response> answer) {
        answer(
                members,
                () -> new Response.Members(config.self().raft().toString(), log.memberAddresses()),
                answer);
    }

    private static void answer(
            Executor thread, Supplier<Response> question, Consumer<Response> answer) {
        try {
            thread.execute(() -> answer.accept(question.get()));
        } catch (RejectedExecutionException tooMany) {
            answer.accept(new Response.Refused(ErrorCode.BUSY, "too many status requests at once"));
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
     * Summing up a large state is slow, so a summary is reused for ten times as long as it took.
     */
    private StateSummary summary() {
        StateSummary known = last;
        if (known != null && known.isFresh(System.nanoTime())) {
            return known;
        }
        long nowNanos = System.nanoTime();
        StateSummary fresh = StateSummary.of(log.read(LockStateMachine::snapshot), nowNanos);
        if (known != null && fresh.appliedIndex() < known.appliedIndex()) {
            // The state is empty while a snapshot from the leader is loaded.
            return known;
        }
        last = fresh;
        return fresh;
    }

    private record StateSummary(
            long appliedIndex,
            String digest,
            int sessions,
            int holds,
            int waiters,
            long takenNanos,
            long tookNanos) {
        private static final int REUSE_FACTOR = 10;

        static StateSummary of(Snapshot state, long nowNanos) {
            return new StateSummary(
                    state.appliedIndex(),
                    StateDigest.of(state),
                    state.sessions().size(),
                    state.locks().size(),
                    state.locks().stream().mapToInt(lock -> lock.waiters().size()).sum(),
                    nowNanos,
                    System.nanoTime() - nowNanos);
        }

        boolean isFresh(long nowNanos) {
            return nowNanos - takenNanos < REUSE_FACTOR * tookNanos;
        }
    }

    @Override
    public void close() {
        digests.shutdownNow();
        members.shutdownNow();
    }
}
