package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.JRaftUtils;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.Patience;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.LogListener;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.raft.EntryObserver;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Polling;
import io.raftlock.server.raft.Tuning;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.membership.BootstrappedNode;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.RaftMessage;
import io.raftlock.server.raft.transport.TransportSecurity;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Nodes of one cluster in this JVM, each with its own directory and its own port. */
public final class TestGroup implements AutoCloseable {
    private static final AtomicInteger COUNT = new AtomicInteger();

    /** Free disk space below which a node transfers leadership. */
    static final long LOW_BYTES = 100 << 20;

    private static final Tuning TUNING = new Tuning(500, 200, 0, 0, 8, 16_384);

    public final String cluster = "test-" + COUNT.incrementAndGet() + "-" + System.nanoTime();

    /** Replaced when a member moves to another address. */
    volatile List<Member> members;

    public final Map<String, RaftGroup> nodes = new ConcurrentHashMap<>();
    final Map<String, Events> events = new ConcurrentHashMap<>();
    final Map<String, List<EntryObserver>> observers = new ConcurrentHashMap<>();
    final Collection<String> fatal = new ConcurrentLinkedQueue<>();

    /** Free disk space of a node in bytes; without an entry it is unlimited. */
    final Map<String, Long> freeBytes = new ConcurrentHashMap<>();

    /** Additional delay of each message between nodes. */
    volatile Duration delay = Duration.ZERO;

    /** Loses or delays further messages between nodes. */
    volatile LinkFaults faults = LinkFaults.NONE;

    /** For the nodes that are started from now on. */
    volatile TransportSecurity security = TransportSecurity.PLAIN;

    /** Nodes that are in nobody's configuration but their own: they have to be added. */
    final Set<String> spares = ConcurrentHashMap.newKeySet();

    private final Set<String> isolated = ConcurrentHashMap.newKeySet();
    private final Set<String> side = ConcurrentHashMap.newKeySet();
    private final Path root;
    private final Tuning tuning;
    private final Random random = new Random(1);

    /** Records the events of one node's listener. */
    static final class Events implements LogListener {
        final AtomicLong applied = new AtomicLong();
        final AtomicLong batches = new AtomicLong();
        final AtomicLong startedTerm = new AtomicLong();
        final AtomicInteger stops = new AtomicInteger();

        @Override
        public void applied(long index, Applied what) {
            assertThat(applied.getAndSet(index)).isLessThan(index);
        }

        @Override
        public void batchEnded() {
            batches.incrementAndGet();
        }

        @Override
        public void leaderStarted(long term, Snapshot state) {
            startedTerm.set(term);
        }

        @Override
        public void leaderReady() {}

        @Override
        public void leaderHeard(String memberId) {}

        @Override
        public void leaderStopped() {
            stops.incrementAndGet();
        }
    }

    TestGroup(Path root, int size) throws IOException {
        this(root, size, TUNING);
    }

    TestGroup(Path root, int size, Tuning tuning) throws IOException {
        this(root, size, tuning, "127.0.0.1");
    }

    /** Creates a cluster whose nodes have that host. */
    TestGroup(Path root, int size, String host) throws IOException {
        this(root, size, TUNING, host);
    }

    private TestGroup(Path root, int size, Tuning tuning, String host) throws IOException {
        this.root = root;
        this.tuning = tuning;
        List<Member> made = new ArrayList<>();
        LoopbackPorts ports = new LoopbackPorts();
        for (int at = 1; at <= size; at++) {
            made.add(new Member("n" + at, host, ports.next(), "client-of-n" + at + ":1"));
        }
        members = List.copyOf(made);
    }

    public static TestGroup started(Path root, int size) throws Exception {
        TestGroup group = new TestGroup(root, size);
        group.startAll();
        return group;
    }

    void startAll() throws NodeStartException {
        for (Member member : members) {
            start(member.id());
        }
    }

    void haltAll() {
        nodes.keySet().forEach(this::halt);
    }

    Path data(String id) {
        return root.resolve(id);
    }

    /** Deletes the data directory of a stopped node. */
    void wipe(String id) throws IOException {
        assertThat(data(id)).isNotEmptyDirectory();
        Folders.delete(data(id));
    }

    /** Gives a node other addresses in all configurations that are used from now on. */
    void moveTo(String id, Member place) {
        members =
                members.stream()
                        .map(
                                member ->
                                        member.id().equals(id)
                                                ? new Member(
                                                        id,
                                                        place.raftHost(),
                                                        place.raftPort(),
                                                        place.clientAddress())
                                                : member)
                        .toList();
    }

    GroupSettings settings(String id) {
        return new GroupSettings(
                cluster,
                id,
                members.stream()
                        .filter(member -> !spares.contains(member.id()) || member.id().equals(id))
                        .toList(),
                new GroupSettings.Storage(data(id), LOW_BYTES),
                new GroupSettings.Network("", security, this::fate),
                tuning,
                true);
    }

    /** Drops all messages between this node and the others from now on. */
    void isolate(String id) {
        isolated.add(address(id));
    }

    /** Drops all messages between these nodes and the others from now on. */
    void split(String... ids) {
        Stream.of(ids).map(this::address).forEach(side::add);
    }

    void heal() {
        isolated.clear();
        side.clear();
    }

    private String address(String id) {
        return members.stream()
                .filter(member -> member.id().equals(id))
                .map(Member::raftAddress)
                .findFirst()
                .orElseThrow();
    }

    private LinkFaults.Fate fate(Endpoint from, Endpoint to, RaftMessage message) {
        LinkFaults.Fate fate = faults.fateOf(from, to, message);
        boolean isCut =
                fate.lost()
                        || isolated.contains(from.toString())
                        || isolated.contains(to.toString())
                        || side.contains(from.toString()) != side.contains(to.toString());
        return isCut ? LinkFaults.Fate.LOST : LinkFaults.Fate.delayed(delay.plus(fate.delay()));
    }

    RaftGroup start(String id) throws NodeStartException {
        return start(id, node(id, Engine.snapshots()));
    }

    /** Creates a node with the given writer of snapshots. */
    RaftGroup node(String id, ExecutorService snapshots) {
        return node(id, snapshots, Formats.NEWEST);
    }

    /** Creates a node whose version reads formats up to this one. */
    RaftGroup node(String id, int newestFormat) {
        return node(id, Engine.snapshots(), newestFormat);
    }

    private RaftGroup node(String id, ExecutorService snapshots, int newestFormat) {
        return new RaftGroup(
                settings(id),
                (what, cause) -> fatal.add(id + ": " + what),
                snapshots,
                () -> freeBytes.getOrDefault(id, Long.MAX_VALUE),
                newestFormat);
    }

    RaftGroup start(String id, RaftGroup node) throws NodeStartException {
        bootstrap(id);
        return startAsItIs(id, node);
    }

    /**
     * Prepares the directory as if the cluster had been bootstrapped, so that tests can start
     * members one by one.
     */
    private void bootstrap(String id) throws NodeStartException {
        if (members.stream().anyMatch(member -> member.id().equals(id))) {
            BootstrappedNode.prepare(settings(id));
        }
    }

    /**
     * Starts a node without preparing its directory: if that is empty, the cluster is bootstrapped
     * first.
     */
    RaftGroup startAsItIs(String id, RaftGroup node) throws NodeStartException {
        Events heard = new Events();
        node.start(
                heard,
                observers.getOrDefault(id, List.of()),
                () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        events.put(id, heard);
        nodes.put(id, node);
        return node;
    }

    void halt(String id) {
        nodes.remove(id).halt();
    }

    void stop(String id) {
        nodes.remove(id).stop(Duration.ofSeconds(5));
    }

    String leaderId() {
        return Await.value(
                "a leader",
                Patience.LONG,
                () ->
                        nodes.entrySet().stream()
                                .filter(each -> each.getValue().leadership().leading())
                                .map(Map.Entry::getKey)
                                .findFirst());
    }

    public RaftGroup leader() {
        while (true) {
            RaftGroup found = nodes.get(leaderId());
            if (found != null) {
                return found;
            }
        }
    }

    String follower() {
        String leader = leaderId();
        return nodes.keySet().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    /** Names the successor explicitly, as the engine's own choice might never be this one. */
    void makeLeader(String id) {
        BooleanSupplier passed = Polling.deadlineIn(Patience.LONG);
        while (!leaderId().equals(id)) {
            assertThat(passed.getAsBoolean()).as(id + " does not become the leader").isFalse();
            Node leading = NodeManager.getInstance().get(cluster, peer(leaderId()));
            if (leading != null && leading.transferLeadershipTo(peer(id)).isOk()) {
                Polling.until(
                        () -> nodes.get(id).isLeading(), Polling.deadlineIn(Duration.ofSeconds(1)));
            }
        }
    }

    /** Returns the node as the engine names it: one that was added has another incarnation. */
    PeerId peer(String id) {
        Endpoint address = JRaftUtils.getPeerId(address(id)).getEndpoint();
        return NodeManager.getInstance().getNodesByGroupId(cluster).stream()
                .map(node -> node.getNodeId().getPeerId())
                .filter(peer -> peer.getEndpoint().equals(address))
                .findFirst()
                .orElseThrow();
    }

    /** Returns a text that is the same on all nodes that have applied the same entries. */
    static String digest(RaftGroup node) {
        return StateDigest.of(node.read(LockStateMachine::snapshot));
    }

    // -- commands

    public static Verdict verdict(ReplicatedLog log, Command command) {
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        log.propose(
                command, given -> assertThat(verdict.complete(given)).as("one verdict").isTrue());
        return verdict.orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join();
    }

    /** Proposes the command until it is done. Only for commands that may be applied twice. */
    public Outcome perform(Command command) {
        BooleanSupplier passed = Polling.deadlineIn(Patience.LONG);
        while (!passed.getAsBoolean()) {
            if (verdict(leader(), command) instanceof Verdict.Done done) {
                return done.outcome();
            }
        }
        throw new AssertionError("not done in time: " + command);
    }

    SessionId openSession() {
        Command open =
                new Command.OpenSession(
                        new SessionSecret(random.nextLong(), random.nextLong()),
                        10_000,
                        new ClientMetadata("test", "here", 1));
        return ((Outcome.SessionOpened) perform(open)).session();
    }

    static Command acquire(SessionId session, long number, String name) {
        return Command.of(
                new Request.Acquire(
                        session,
                        number,
                        0,
                        true,
                        new LockRequest(new LockName(name), number, 0, "m" + number)));
    }

    // -- waiting

    public void awaitEqualStates() {
        long index = leader().read(LockStateMachine::appliedIndex);
        await(
                () ->
                        nodes.values().stream()
                                .allMatch(
                                        node -> node.read(LockStateMachine::appliedIndex) >= index),
                "all applied " + index);
        // The leader may go on with entries of its own.
        await(
                () -> {
                    Map<Long, String> digests = new HashMap<>();
                    for (RaftGroup node : nodes.values()) {
                        Snapshot state = node.read(LockStateMachine::snapshot);
                        String digest = StateDigest.of(state);
                        assertThat(digests.merge(state.appliedIndex(), digest, (one, other) -> one))
                                .as("digest at %d", state.appliedIndex())
                                .isEqualTo(digest);
                    }
                    return digests.size() == 1;
                },
                "all are as far");
    }

    /**
     * Takes a snapshot of everything that the node has applied. The engine counts a batch as
     * applied only after the state has changed; until then, it takes the previous snapshot for a
     * complete one.
     */
    boolean takeSnapshot(String id) {
        RaftGroup group = nodes.get(id);
        long index = group.read(LockStateMachine::appliedIndex);
        Node engine = NodeManager.getInstance().get(cluster, peer(id));
        await(() -> engine.getLastAppliedLogIndex() >= index, "the engine counts " + index);
        BooleanSupplier isPostponed =
                () -> engine.getOptions().getSnapshotLogIndexMargin() > tuning.snapshotMargin();
        return Await.value(
                "snapshots are no longer postponed",
                Patience.LONG,
                () ->
                        isPostponed.getAsBoolean()
                                ? Optional.empty()
                                : Optional.of(trySnapshot(group))
                                        .filter(taken -> taken || !isPostponed.getAsBoolean()));
    }

    static boolean trySnapshot(RaftGroup group) {
        CompletableFuture<Boolean> taken = new CompletableFuture<>();
        group.takeSnapshot(taken::complete);
        return taken.orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join();
    }

    public static void await(BooleanSupplier condition, String what) {
        assertThat(Polling.until(condition, Polling.deadlineIn(Patience.LONG))).as(what).isTrue();
    }

    @Override
    public void close() {
        haltAll();
    }
}
