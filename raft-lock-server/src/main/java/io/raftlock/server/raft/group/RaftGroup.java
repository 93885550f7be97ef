package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;

import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.queue.InPlace;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.HoldObserver;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Membership;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.metrics.ClusterHealth;
import io.raftlock.server.metrics.GroupMetrics;
import io.raftlock.server.raft.EntryObserver;
import io.raftlock.server.raft.Failures;
import io.raftlock.server.raft.FatalHandler;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.engine.CheckedStorage;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.engine.EngineOptions;
import io.raftlock.server.raft.engine.EnginePositions;
import io.raftlock.server.raft.engine.EngineThreads;
import io.raftlock.server.raft.engine.NodeInternals;
import io.raftlock.server.raft.membership.GraceKeeper;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.membership.Joining;
import io.raftlock.server.raft.membership.Lineage;
import io.raftlock.server.raft.storage.CheckedLog;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.DiskSpace;
import io.raftlock.server.raft.storage.RollbackMark;
import io.raftlock.server.raft.transport.NettyRpcServer;
import io.raftlock.server.raft.transport.PeerFormats;
import io.raftlock.server.raft.transport.RelayNetwork;
import io.raftlock.server.raft.transport.Replication;
import io.raftlock.server.raft.transport.TransportNodeOptions;
import io.raftlock.server.raft.transport.TransportSettings;
import io.raftlock.server.relay.RelayHost;
import io.raftlock.thread.Daemons;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Runs this node as a member of the Raft group. An instance is started once and stopped once. While
 * it is not running, it behaves like a node that does not lead. Thread-safe.
 */
public final class RaftGroup implements ReplicatedLog {
    private static final Logger LOG = LoggerFactory.getLogger(RaftGroup.class);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The shutdown timeout after a failed start. It is short, since an engine that failed to start
     * seldom shuts down properly.
     */
    private static final Duration FAILED_START_TIMEOUT = Duration.ofMillis(500);

    private final GroupSettings settings;
    private final Failures failures;
    private final GroupMembers members;
    private final ReplicatedState state;
    private final int newestFormat;
    private final PeerFormats formats;
    private final ExecutorService callbacks;
    private final ExecutorService rpcExecutor = Engine.rpc();
    private final ExecutorService snapshotWriter;
    private final DiskWatch diskWatch;
    private final DataGuard dataGuard;
    private final Proposer proposer;
    private final GroupLeadership leadership;
    private final GroupProgress progress;
    private final CatchUp catchUp = new CatchUp();

    // Set by start, each before its first use, and never cleared.
    private volatile @Nullable Node node;
    private volatile @Nullable NettyRpcServer server;
    private volatile @Nullable CheckedLog checkedLog;
    private volatile @Nullable LeaderWatch leaderWatch;
    private volatile @Nullable RelayHost relayHost;
    private volatile @Nullable RelayNetwork relays;

    private volatile boolean isStopped;
    private volatile LongSupplier tokenFloor = () -> 0;

    /**
     * Creates a group that is not yet started.
     *
     * @param fatalHandler called on a fatal failure after startup
     */
    public RaftGroup(GroupSettings settings, FatalHandler fatalHandler) {
        this(
                settings,
                fatalHandler,
                Engine.snapshots(),
                DiskWatch.FreeSpace.of(settings.storage().directory()),
                Formats.NEWEST);
    }

    /**
     * Creates a group with injected dependencies, for tests.
     *
     * @param snapshotWriter writes the snapshots
     * @param freeSpace returns the free space of the node's disk
     * @param newestFormat the newest format of entries and snapshots that the node reads
     */
    RaftGroup(
            GroupSettings settings,
            FatalHandler fatalHandler,
            ExecutorService snapshotWriter,
            DiskWatch.FreeSpace freeSpace,
            int newestFormat) {
        this.settings = settings;
        this.newestFormat = newestFormat;
        formats = new PeerFormats(newestFormat);
        this.snapshotWriter = snapshotWriter;
        diskWatch =
                new DiskWatch(
                        settings.storage().directory(), freeSpace, settings.storage().lowBytes());
        dataGuard = new DataGuard(settings.nodeId(), fatalHandler, this::stopEngine);
        failures = new Failures(dataGuard);
        members = new GroupMembers(settings, fatalHandler);
        state = new ReplicatedState(members::onMembershipChanged);
        callbacks = Engine.callbacks(settings.cluster());
        proposer = new Proposer(this::append, this::wouldOnlyQueue, callbacks, settings.tuning());
        leadership =
                new GroupLeadership(
                        settings, proposer, () -> node, members::idAt, this::view, callbacks);
        progress =
                new GroupProgress(
                        settings, proposer, leadership, state, members, diskWatch::last, dataGuard);
    }

    // -- start

    /**
     * Makes a restored cluster raise its fencing tokens above {@code floor} during the restore
     * grace period. Must be called before {@link #start}.
     */
    public void liftTokensAbove(LongSupplier floor) {
        tokenFloor = floor;
    }

    /**
     * Connects the host to the other members by relay links. Must be called before {@link #start}.
     */
    public void relayFor(RelayHost host) {
        relayHost = host;
    }

    /** Returns the relay links, once the group has started with a host for them. */
    public Optional<RelayNetwork> relays() {
        return Optional.ofNullable(relays);
    }

    /** Sets the observer of changes to lock holds. Must be called before {@link #start}. */
    public void observeHolds(HoldObserver observer) {
        state.observeHolds(observer);
    }

    /**
     * Extends the health checks to the threads and the memory that a leader needs to serve clients.
     * Must be called before {@link #start}.
     *
     * @param threads the serving threads to watch for stalls
     * @param stateLimitBytes the state size at which the leader refuses new locks
     */
    public void watchService(List<Executor> threads, long stateLimitBytes) {
        progress.watchService(threads, stateLimitBytes);
    }

    /**
     * Binds the Raft port, opens the data directory and joins the group.
     *
     * @param listener receives the events of the log, possibly before this returns
     * @param observers see each entry that is applied, possibly before this returns
     * @param clusterClock the time in milliseconds, read by one thread at a time while this node
     *     leads
     * @throws NodeStartException if any step fails, in which case nothing is left open
     */
    public void start(
            LogListener listener, List<EntryObserver> observers, LongSupplier clusterClock)
            throws NodeStartException {
        try {
            Engine.prepareStorage(settings.storage().directory());
            Replication replication = new Replication();
            Joining joining =
                    members.open(
                            this,
                            new MembershipAdapter(
                                    proposer, leadership, progress, this::runningNode, this::view),
                            replication);
            TransportSettings transport =
                    TransportSettings.of(
                            settings.self().peer().getEndpoint(),
                            members::others,
                            replication,
                            formats,
                            joining.registry(),
                            settings.network().security(),
                            settings.network().faults());
            members.watchPeers(joining.registry(), transport.pings());
            members.setGraceKeeper(
                    new GraceKeeper(joining.registry(), this, tokenFloor, callbacks));
            // Ask the peers whether a restored cluster has replaced this one.
            joining.lookForSuccessor();
            // Bind the port before joining, so that nothing has been written if the port turns out
            // to be in use.
            NettyRpcServer rpcServer = RaftPort.open(settings, transport, rpcExecutor);
            server = rpcServer;
            DataDirectory directory = members.join(joining, rpcServer, () -> isStopped);
            RollbackMark rollbackMark = new RollbackMark(directory, settings.nodeId());
            rollbackMark.requireAbsent();
            CheckedLog openedLog = openLog(directory);
            proposer.start(clusterClock);
            Node newNode = NodeInternals.create(settings.cluster(), joining.self());
            node = newNode;
            CheckedStorage storage = new CheckedStorage(newNode, directory, failures, openedLog);
            init(
                    newNode,
                    EngineOptions.set(
                            new TransportNodeOptions(transport),
                            settings.tuning(),
                            joining.firstMembers(),
                            directory,
                            stateMachine(rpcServer, listener, observers),
                            storage));
            Set<String> voters =
                    NodeInternals.voters(newNode).stream()
                            .map(PeerId::toString)
                            .collect(Collectors.toSet());
            joining.checkMembers(voters);
            // Until the cluster id is known, accept only voters. An empty set lifts this
            // restriction.
            rpcServer.acceptOnly(() -> joining.registry().knowsCluster() ? Set.of() : voters);
            leaderWatch = new LeaderWatch(newNode, rpcServer, transport);
            EnginePositions log = new EnginePositions(newNode, storage);
            rpcServer.checkLogWith(
                    new RollbackGuard(joining.self(), log, rollbackMark, failures)::isLogIntact);
            progress.start(newNode, log, transport, failures);
            catchUp.start(log, rpcServer.leaderRequests());
            members.watchJoin(newNode, rpcServer.leaderRequests());
            startRelays(rpcServer, transport, joining);
            rpcServer.init(null);
            dataGuard.watch(storage.files(), log::snapshot, this::replaceSnapshot);
            diskWatch.start(dataGuard::check);
        } catch (NodeStartException failure) {
            abortStart();
            throw failure;
        } catch (RuntimeException | OutOfMemoryError failure) {
            abortStart();
            throw new NodeStartException(
                    "the engine failed to start with data directory %s (%s): see its messages above"
                            .formatted(settings.storage().directory(), failure),
                    failure);
        }
    }

    private void startRelays(
            NettyRpcServer rpcServer, TransportSettings transport, Joining joining) {
        if (relayHost != null) {
            RelayNetwork network =
                    new RelayNetwork(
                            transport, relayHost, joining.registry()::knowsCluster, members::idAt);
            relays = network;
            progress.watchRelays(network::lastAnswerNanos);
            network.start(rpcServer);
        }
    }

    private CheckedLog openLog(DataDirectory directory) throws NodeStartException {
        CheckedLog log = new CheckedLog(directory.log(), failures, metrics().syncs());
        checkedLog = log;
        if (!log.open()) {
            Failures.Failure failure = Objects.requireNonNull(failures.startFailed());
            throw new NodeStartException(failure.what(), failure.cause());
        }
        return log;
    }

    private ApplyAdapter stateMachine(
            NettyRpcServer rpcServer, LogListener listener, List<EntryObserver> observers) {
        return new ApplyAdapter(
                newestFormat,
                state,
                proposer,
                new LogListeners(List.of(listener, members, catchUp), observers, failures),
                leadership,
                failures,
                new ApplyAdapter.Snapshots(
                        new SnapshotTrigger(settings.tuning().snapshotMargin()),
                        this::requestSnapshot,
                        snapshotWriter,
                        rpcServer::snapshotLoaded));
    }

    private void init(Node newNode, NodeOptions options) throws NodeStartException {
        boolean isUp = newNode.init(options);
        // Both calls end the startup phase, and return any failure that was recorded during it.
        Failures.Failure failure = isUp ? failures.started() : failures.startFailed();
        if (failure != null) {
            throw new NodeStartException(failure.what(), failure.cause());
        }
        if (!isUp) {
            throw new IllegalStateException("the engine reported no cause");
        }
        EngineThreads.replaceResponsePool(newNode);
    }

    private void abortStart() {
        shutDown(Polling.deadlineIn(FAILED_START_TIMEOUT));
        // An engine that has failed to start may leave the log open and locked.
        Optional.ofNullable(checkedLog).ifPresent(CheckedLog::shutdown);
        members.close();
    }

    // -- stop

    /** Transfers leadership ahead of {@link #stop}. Returns whether this node has given it away. */
    public boolean stepDown(Duration limit) {
        return isLeading()
                && !members.others().isEmpty()
                && leadership.transferBeforeStop(Polling.deadlineIn(limit));
    }

    /**
     * Stops gracefully: refuses new commands, waits for those under way, transfers leadership and
     * shuts down. Returns when the data directory is unlocked, or gives up somewhat after {@code
     * limit}.
     */
    public void stop(Duration limit) {
        BooleanSupplier deadlinePassed = Polling.deadlineIn(limit);
        proposer.close();
        if (!proposer.drain(Polling.deadlineIn(limit.dividedBy(2)))) {
            LOG.warn("{} commands were in flight at shutdown", proposer.outstanding());
        }
        if (!members.others().isEmpty() && !leadership.transferBeforeStop(deadlinePassed)) {
            LOG.warn("No other member took over leadership when stopping");
        }
        halt();
    }

    /** Reports a fatal failure outside the group, under the same rules as one of its own. */
    public void fail(String message, Throwable cause) {
        failures.report(message, cause);
    }

    /** Stops at once, like a killed process: without draining, without a leadership transfer. */
    public void halt() {
        if (shutDown(Polling.deadlineIn(SHUTDOWN_TIMEOUT))) {
            members.close();
        } else {
            LOG.error("The engine did not stop in time: the data directory stays locked");
        }
    }

    /** Stops the engine in the background, and keeps the state and the lock on the directory. */
    private void stopEngine() {
        proposer.close();
        Daemons.newThread("raft-stop", () -> shutDown(Polling.deadlineIn(SHUTDOWN_TIMEOUT)))
                .start();
    }

    /** Stops whatever has been started; returns false if the engine still runs at the deadline. */
    private boolean shutDown(BooleanSupplier deadlinePassed) {
        isStopped = true;
        diskWatch.close();
        progress.close();
        members.stopChanges();
        proposer.stopAppending();
        if (leaderWatch != null) {
            leaderWatch.close();
        }
        relays().ifPresent(RelayNetwork::close);
        if (server != null) {
            server.shutdown();
        }
        boolean isDown = node == null || NodeInternals.shutDown(node, deadlinePassed);
        proposer.abandon();
        rpcExecutor.shutdown();
        snapshotWriter.shutdown();
        return isDown;
    }

    // -- proposals

    private void append(long term, byte[] entry, PendingEntry pending) {
        Task task = new Task(ByteBuffer.wrap(entry), pending);
        task.setExpectedTerm(term);
        // Process the task on this thread if the engine's queue is idle, which saves a wake-up.
        InPlace.run(() -> runningNode().apply(task));
    }

    private boolean wouldOnlyQueue(Command command) {
        return command.request() instanceof Request.Acquire acquire
                && state.read(machine -> machine.wouldQueue(acquire));
    }

    /**
     * Appends arbitrary bytes as an entry, for tests that need an entry that no version of the
     * server would write.
     */
    void appendRaw(byte[] bytes) {
        runningNode().apply(new Task(ByteBuffer.wrap(bytes), null));
    }

    private Node runningNode() {
        if (node == null) {
            throw new IllegalStateException("not started");
        }
        return node;
    }

    @Override
    public void propose(Command command, Consumer<Verdict> onVerdict) {
        proposer.propose(command, onVerdict);
    }

    @Override
    public void offer(Command command, Consumer<Verdict> onVerdict) {
        proposer.offer(command, onVerdict);
    }

    @Override
    public void appendOffered() {
        proposer.appendOffered();
    }

    @Override
    public void propose(long term, Command command, Consumer<Verdict> onVerdict) {
        proposer.propose(term, command, onVerdict);
    }

    // -- leadership

    @Override
    public void confirmLeadership(Consumer<Boolean> onResult) {
        leadership.confirm(onResult);
    }

    @Override
    public boolean isLeading() {
        return leadership.isLeading();
    }

    @Override
    public Leadership leadership() {
        return progress.leadership();
    }

    /**
     * Transfers leadership to another member if this node has it; returns false if none took it in
     * time.
     */
    boolean transferLeadership(BooleanSupplier deadlinePassed) {
        return leadership.transfer(deadlinePassed);
    }

    /**
     * Starts to transfer leadership, and returns at once. Refuses if stalled voters would keep a
     * successor from serving, because this leader may still be keeping sessions alive, and if the
     * target itself is stalled.
     *
     * @param memberId the target voter, which may be this node, or empty to pick the best other
     *     voter
     * @param done called once, on any thread, with the reason for a failure, or empty on success
     */
    public void transferLeadership(String memberId, Consumer<Optional<String>> done) {
        leadership.transferIfSafe(
                memberId,
                new ClusterHealth(view().members(), progress()),
                () -> !progress().behind().contains(memberId),
                done);
    }

    // -- members

    /** Starts a membership change, if this node leads and the change is possible. */
    public void changeMembership(MembershipChange change, Consumer<Response> onResponse) {
        members.request(change, onResponse);
    }

    /** Returns the newest membership that this node knows. */
    public Membership membership() {
        return members.appliedOrSaved(state.membership());
    }

    /** Returns the cluster id and which members this node reaches. Never waits for a peer. */
    public Response.ClusterView view() {
        return members.view(state.membership());
    }

    /**
     * Returns what identifies the cluster, or empty while this node is not a member. Never blocks.
     */
    public Optional<Lineage> lineage() {
        return members.lineage();
    }

    // -- state

    /** Returns the newest log format that all members can read, or 0 if that is unknown. */
    @Override
    public int formatOfAll() {
        return formats.ofAll(members.others());
    }

    /** Like {@link #formatOfAll}, but capped by each member's {@link #holdFormat} limit. */
    @Override
    public int unheldFormatOfAll() {
        return formats.unheldOfAll(members.others());
    }

    /**
     * Prevents any leader from automatically raising the log format above {@code limit}. Must be
     * called before {@link #start}.
     */
    public void holdFormat(int limit) {
        formats.hold(limit);
    }

    @Override
    public List<String> memberAddresses() {
        return node == null
                ? List.of()
                : NodeInternals.voters(node).stream()
                        .map(peer -> peer.getEndpoint().toString())
                        .sorted()
                        .toList();
    }

    @Override
    public <T> T read(Function<LockStateMachine, T> reader) {
        return state.read(reader);
    }

    @Override
    public boolean isCaughtUp() {
        // The state is empty while a snapshot is being loaded.
        return catchUp.isComplete() && (state.appliedIndex() > 0 || isLeading());
    }

    /** Returns whether the cluster can grant locks, as this node sees it. Never blocks. */
    public Response.Progress progress() {
        return progress.current();
    }

    @Override
    public long currentTerm() {
        return progress.term();
    }

    public GroupMetrics metrics() {
        return leadership.metrics();
    }

    @Override
    public Optional<Duration> timeSinceDataLoss() {
        return dataGuard.loss().map(DataGuard.Loss::age);
    }

    /** Returns the free space of the log's disk, as last seen. */
    public DiskSpace diskSpace() {
        return diskWatch.last();
    }

    /**
     * Takes a snapshot now, unless the engine has applied nothing since the last snapshot. A batch
     * that is still being applied does not count. The callback runs on an engine thread.
     */
    void takeSnapshot(Consumer<Boolean> onDone) {
        if (node == null) {
            callbacks.execute(() -> onDone.accept(false));
        } else {
            node.snapshot(status -> callbacks.execute(() -> onDone.accept(status.isOk())));
        }
    }

    /** The engine takes no snapshot without a new entry, so a leader adds one. */
    private void replaceSnapshot() {
        if (isLeading()) {
            proposer.propose(new Command.Stamp(), verdict -> {});
        }
        requestSnapshot();
    }

    /**
     * Requests a snapshot on another thread, because the engine first creates a directory, which
     * must not block the apply thread.
     */
    private void requestSnapshot() {
        callbacks.execute(() -> takeSnapshot(ok -> LOG.debug("Requested snapshot taken: {}", ok)));
    }
}
