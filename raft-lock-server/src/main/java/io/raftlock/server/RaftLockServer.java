package io.raftlock.server;

import io.raftlock.io.HostPort;
import io.raftlock.server.admin.AdminListener;
import io.raftlock.server.admin.AdminPages;
import io.raftlock.server.admin.CertificatePages;
import io.raftlock.server.admin.NodePages;
import io.raftlock.server.api.ApiListener;
import io.raftlock.server.backup.Backups;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.metrics.ActivityRecorder;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.metrics.LockAgeWatch;
import io.raftlock.server.metrics.ServerMetrics;
import io.raftlock.server.net.ClientListener;
import io.raftlock.server.net.FrontEnd;
import io.raftlock.server.net.LockService;
import io.raftlock.server.net.StateLimit;
import io.raftlock.server.operator.Administrator;
import io.raftlock.server.operator.NodeDescription;
import io.raftlock.server.raft.EntryObserver;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.group.RaftGroup;
import io.raftlock.server.redis.RedisListener;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.session.TickLoop;
import io.raftlock.server.startup.Exposure;
import io.raftlock.server.startup.GroupSetup;
import io.raftlock.server.startup.WarmUp;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.wire.BindFailure;
import io.raftlock.server.wire.BufferBudget;
import io.raftlock.thread.ThreadStarts;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * A raft-lock node. Creates its parts and connects them; no other class sees them all.
 *
 * <p>The Raft engine installs a handler for SIGUSR2, the signal with which the JVM samples threads.
 * To use Flight Recorder in a process that starts a node through this class, set the environment
 * variable {@code _JAVA_SR_SIGNUM=40} on Linux, as the launcher does. Nodes started through {@code
 * raft-lock-embedded} do not need this variable.
 */
public final class RaftLockServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RaftLockServer.class);

    /** The Raft log's share of the ten-second shutdown budget. */
    private static final Duration LOG_STOP_TIMEOUT = Duration.ofSeconds(4);

    private static final Duration STEP_DOWN_TIMEOUT = Duration.ofSeconds(2);

    /** Redisson asks a Sentinel every second, and connects to the new master before it leaves. */
    private static final Duration DEPARTURE_TIMEOUT = Duration.ofSeconds(3);

    private final NodeConfig config;
    private final long stateLimitBytes;
    private final @Nullable NodeTls tls;
    private final ClientListener listener;
    private final TickLoop tickLoop;
    private final RaftGroup group;
    private final Backups backups;
    private final NodeDescription description;
    private final ServerMetrics metrics;
    private final LockAgeWatch lockAges;
    private final NodeClock clock = new NodeClock(System::nanoTime);
    private final NodeHistory history;
    private final AdminPages pages;

    private final AdminListener admin = new AdminListener();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private volatile @Nullable ActivityRecorder activity;
    private volatile @Nullable ApiListener api;
    private volatile @Nullable RedisListener redis;

    private RaftLockServer(NodeConfig config, long stateLimitBytes, FatalHandler fatalHandler)
            throws NodeStartException {
        Exposure exposure = Exposure.judge(config);
        this.config = config;
        this.stateLimitBytes = stateLimitBytes;
        tls = GroupSetup.tls(config);
        listener =
                new ClientListener(
                        config.get(ConfigKeys.CONNECTIONS), tls == null ? null : tls.clientPort());
        tickLoop = new TickLoop(failure -> fatalHandler.fatal("the tick thread failed", failure));
        group = new RaftGroup(GroupSetup.settings(config, tls), fatalHandler);
        // Keep leaders from automatically raising the log format above the configured limit.
        group.holdFormat(config.formatLimit());
        // After a restore, tokens must exceed any that the lost cluster could have issued by now.
        group.liftTokensAbove(() -> FirstState.tokensBefore(Instant.now()));
        backups = new Backups(config.cluster(), group, config.dataDir(), config.lowDiskBytes());
        description = new NodeDescription(config, exposure, group, group::lineage, tls);
        metrics =
                new ServerMetrics(
                        group,
                        () -> group.diskSpace().freeBytes(),
                        listener::openConnections,
                        listener::acceptedConnections,
                        listener::refusedBusy);
        // Register the metrics of the Raft group, its members, the memory limit and TLS.
        metrics.watch(group.metrics());
        metrics.watchMembers(config.cluster(), group::view, this::clusterHealth);
        metrics.showStateLimit(stateLimitBytes);
        if (tls != null) {
            metrics.countHandshakes(tls::failedHandshakes);
        }
        lockAges = new LockAgeWatch(group);
        metrics.register(lockAges);
        history = new NodeHistory(config, group, clock, metrics);
        group.observeHolds(history);

        NodePages nodePages =
                new NodePages(
                        config.nodeId(),
                        group,
                        group::diskSpace,
                        this::clusterHealth,
                        metrics,
                        description::exposure);
        pages = tls == null ? nodePages : withCertificates(nodePages, metrics, tls);
    }

    private ClusterHealth clusterHealth() {
        return new ClusterHealth(group.view().members(), group.progress());
    }

    private static AdminPages withCertificates(
            AdminPages pages, ServerMetrics metrics, NodeTls tls) {
        CertificatePages certificatePages = new CertificatePages(pages, tls);
        metrics.register(certificatePages);
        return certificatePages;
    }

    /**
     * Starts a node. When this method returns, the node has joined its cluster or is still trying
     * to.
     *
     * @param fatalHandler notified when the node has a fatal error and must stop
     * @throws NodeStartException if the node cannot start; none of its threads is left running
     */
    public static RaftLockServer start(NodeConfig config, FatalHandler fatalHandler)
            throws NodeStartException {
        return start(config, StateLimit.ofOwnHeap(), fatalHandler);
    }

    /**
     * Like {@link #start(NodeConfig, FatalHandler)}, for a node that shares its heap with an
     * application.
     */
    public static RaftLockServer startEmbedded(NodeConfig config, FatalHandler fatalHandler)
            throws NodeStartException {
        return start(config, StateLimit.ofSharedHeap(), fatalHandler);
    }

    private static RaftLockServer start(
            NodeConfig config, long defaultStateBytes, FatalHandler fatalHandler)
            throws NodeStartException {
        ThreadStarts.OF_PROCESS.prepare();
        RaftLockServer server =
                create(config, config.stateBytesOr(defaultStateBytes), fatalHandler);
        try {
            server.start();
        } catch (NodeStartException failure) {
            server.closeAllExceptLog();
            throw failure;
        }
        return server;
    }

    private static RaftLockServer create(
            NodeConfig config, long stateLimitBytes, FatalHandler fatalHandler)
            throws NodeStartException {
        try {
            return new RaftLockServer(config, stateLimitBytes, fatalHandler);
        } catch (ConfigException invalid) {
            throw new NodeStartException(String.valueOf(invalid.getMessage()), invalid);
        }
    }

    private void start() throws NodeStartException {
        listen("client-address", config.clientAddress(), listener::bind);
        if (config.adminAddress().isPresent()) {
            listen(
                    "admin-address",
                    config.adminAddress().get(),
                    address -> admin.open(address, pages, tls == null ? null : tls.adminPort()));
        }
        Administrator administrator = new Administrator(config, group, description, backups);
        LockService service =
                new LockService(
                        description, administrator, group, clock, tickLoop, stateLimitBytes);
        FrontEnd frontEnd = service.frontEnd();
        frontEnd.measureAcquires(metrics::acquired);
        frontEnd.measureLists(metrics::listRead);
        frontEnd.serveHistory(history);
        // A member relays the clients on its port, and the callers of its gateways.
        int maxStreams = 2 * config.get(ConfigKeys.CONNECTIONS) + 2;
        group.relayFor(frontEnd.enableRelays(maxStreams, BufferBudget.OF_PROCESS));
        NodeForGateways node = new NodeForGateways(group, description, frontEnd);
        if (config.apiAddress().isPresent()) {
            openApi(config.apiAddress().get(), node);
        }
        if (config.redisAddress().isPresent()) {
            openRedis(config.redisAddress().get(), node);
        }
        tickLoop.start(service::turn);
        // Open before starting the log, so that the node can report its status while it waits for
        // the other members to bootstrap.
        listener.open(frontEnd);

        // Include the serving threads and the memory limit in the health checks.
        group.watchService(
                Stream.concat(Stream.of(tickLoop), listener.threads().stream()).toList(),
                stateLimitBytes);
        group.start(
                new NodeEvents(service, history, metrics),
                EntryObserver.onClassPath(),
                clock::clusterMillis);
        RedisListener port = redis;
        if (port != null) {
            group.relays().ifPresent(relays -> relays.dialOn(port.loops()));
        }
        history.start();
        if (config.adminAddress().isPresent() || config.apiAddress().isPresent()) {
            lockAges.start(() -> frontEnd.newAgeScan(config.get(ConfigKeys.IGNORED_PREFIXES)));
        }
        if (config.members().size() > 1) {
            WarmUp.start();
        }
        LOG.info(
                "node {} of cluster {} serves clients at {}, peers at {}, with data in {}",
                config.nodeId(),
                config.cluster(),
                config.clientAddress(),
                config.raftAddress(),
                config.dataDir());
        config.apiAddress()
                .ifPresent(
                        address ->
                                LOG.info(
                                        "the HTTP API and the console are at {}://{}/",
                                        tls == null ? "http" : "https",
                                        address));
        config.redisAddress()
                .ifPresent(address -> LOG.info("Redis clients are served at {}", address));
    }

    private void openApi(HostPort address, NodeForGateways node) throws NodeStartException {
        activity = metrics.recordActivity(group.metrics());
        api = new ApiListener(config, new NodeForApi(node, group, activity, lockAges), tls);
        listen("api-address", address, api::open);
    }

    private void openRedis(HostPort address, NodeForGateways node) throws NodeStartException {
        redis = new RedisListener(config, node, tls);
        metrics.register(redis.metrics());
        history.onHoldEnded(redis::holdEnded);
        listen("redis-address", address, redis::open);
    }

    /** Binds one of the node's ports. */
    private interface Binder {
        void bind(InetSocketAddress address) throws IOException;
    }

    /** Binds a port, and reports a failure under the configuration key of its address. */
    private static void listen(String key, HostPort address, Binder binder)
            throws NodeStartException {
        InetSocketAddress resolved = address.resolve();
        if (resolved.isUnresolved()) {
            throw new NodeStartException(
                    "%s: %s does not resolve: correct the name, or check DNS"
                            .formatted(key, address));
        }
        try {
            binder.bind(resolved);
        } catch (IOException failure) {
            throw new NodeStartException(
                    "%s: cannot listen on %s: %s (%s)"
                            .formatted(
                                    key,
                                    address,
                                    BindFailure.remedy(resolved),
                                    failure.getMessage()),
                    failure);
        }
    }

    /** Returns whether the node is the leader or reaches it, with a human-readable description. */
    public AdminPages.Health health() {
        return pages.health();
    }

    /**
     * Passes a failure of the process to the fatal handler, unless the node must stay up because
     * its memory may hold the last copy of the state.
     */
    public void fail(String message, Throwable cause) {
        group.fail(message, cause);
    }

    /** Returns the log format that this node has applied. */
    int logFormat() {
        return group.read(LockStateMachine::format);
    }

    /**
     * Stops the node within ten seconds. The node stops accepting requests, finishes those in
     * flight, and transfers leadership. A second call waits for the first to complete.
     */
    @Override
    public void close() {
        stop(
                () -> {
                    if (redis != null) {
                        letClientsLeave(redis);
                        redis.drainAndClose();
                    }
                    group.stop(LOG_STOP_TIMEOUT);
                });
    }

    /**
     * Transfers leadership, and keeps serving the Redis port for a moment. Clients that follow the
     * Sentinels then leave by themselves, whereas closing the port could cut off a command.
     */
    private void letClientsLeave(RedisListener port) {
        port.announceStop();
        if (port.hasLockClients() && group.stepDown(STEP_DOWN_TIMEOUT)) {
            Polling.until(() -> !port.hasLockClients(), Polling.deadlineIn(DEPARTURE_TIMEOUT));
        }
    }

    /**
     * Stops a node after a fatal error, for a process that keeps running. The node no longer
     * responds to clients, and neither finishes what is in flight nor transfers leadership.
     */
    public void abort() {
        stop(
                () -> {
                    closeGateways();
                    listener.close();
                    group.halt();
                });
    }

    private void stop(Runnable stopLog) {
        if (isClosing.compareAndSet(false, true)) {
            LOG.info("node {} is stopping", config.nodeId());
            stopLog.run();
            closeAllExceptLog();
            LOG.info("node {} has stopped", config.nodeId());
            stopped.countDown();
        } else {
            awaitStop();
        }
    }

    private void closeGateways() {
        if (api != null) {
            api.close();
        }
        if (redis != null) {
            redis.close();
        }
    }

    private void closeAllExceptLog() {
        closeGateways();
        if (activity != null) {
            activity.close();
        }
        listener.close();
        admin.close();
        history.close();

        lockAges.close();
        metrics.close();
        tickLoop.close();
        description.close();
        backups.close();
        if (tls != null) {
            tls.close();
        }
    }

    /** Blocks until the node has stopped or the calling thread is interrupted. */
    public void awaitStop() {
        try {
            stopped.await();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
