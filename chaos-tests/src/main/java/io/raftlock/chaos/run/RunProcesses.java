package io.raftlock.chaos.run;

import io.raftlock.chaos.client.Bursts;
import io.raftlock.chaos.client.ClientProcess;
import io.raftlock.chaos.client.ClientSetup;
import io.raftlock.chaos.client.WorkloadKind;
import io.raftlock.chaos.client.WorkloadSpec;
import io.raftlock.chaos.fault.ClusterFaults;
import io.raftlock.chaos.fault.ClusterView;
import io.raftlock.chaos.fault.FaultTimeline;
import io.raftlock.chaos.fault.FaultTools;
import io.raftlock.chaos.fault.LinkPlan;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.host.ApplyDelay;
import io.raftlock.chaos.host.ClockShim;
import io.raftlock.chaos.host.FsShim;
import io.raftlock.chaos.host.Shim;
import io.raftlock.chaos.net.Host;
import io.raftlock.chaos.net.Link;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.node.ChaosNode;
import io.raftlock.chaos.node.HistoryProbe;
import io.raftlock.chaos.node.MemberOperator;
import io.raftlock.chaos.node.NodeProgram;
import io.raftlock.chaos.node.NodeSettings;
import io.raftlock.chaos.node.StatusWatcher;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.security.Secrets;
import io.raftlock.chaos.security.UserSetup;
import io.raftlock.chaos.store.StoreDesk;
import io.raftlock.harness.host.Unchecked;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The processes of a run: nodes, clients and the status watcher. Owned by the driver's thread. */
final class RunProcesses implements AutoCloseable {
    private static final Duration SNAPSHOT_INTERVAL = Duration.ofSeconds(2);
    private static final int SNAPSHOT_MARGIN = 100;
    private static final Duration WATCH_INTERVAL = Duration.ofMillis(200);
    private static final String LOCK_HISTORY = "lock-history.jsonl";

    private final Path folder;
    private final TestBed testBed;
    private final Consumer<Event> events;
    private final Map<String, ChaosNode> nodes = new LinkedHashMap<>();
    private final Map<String, ClientProcess> clients = new LinkedHashMap<>();
    private final Map<String, FaultTools> faultTools = new HashMap<>();
    private final Optional<Secrets> secrets;
    private final ClientProcess sweeper;
    private final StatusWatcher watcher;
    private final MemberOperator operator;
    private final LinkPlan links;

    /**
     * @param program program of the nodes
     * @param events receives events, on several threads
     */
    RunProcesses(
            Path folder,
            TestBed testBed,
            Schedule schedule,
            NodeProgram program,
            StoreDesk store,
            Consumer<Event> events)
            throws IOException {
        this.folder = folder;
        this.testBed = testBed;
        this.events = events;
        links = new LinkPlan(testBed.network());
        for (String host : hostNames(schedule)) {
            Files.createDirectories(folder.resolve(host));
        }
        secrets = schedule.tls() ? Optional.of(createSecrets(schedule)) : Optional.empty();
        for (String node : nodeNames(schedule)) {
            addNode(node, schedule, program);
        }
        AtomicLong lives = new AtomicLong();
        ClientProcess.Surroundings surroundings =
                new ClientProcess.Surroundings(System::nanoTime, this::onEvent, store);
        List<String> names = clientNames(schedule);
        for (int i = 0; i < names.size(); i++) {
            addClient(
                    names.get(i),
                    Clients.spec(schedule.clients().get(i)),
                    schedule.seed() + i,
                    schedule.loadPercent(),
                    lives,
                    surroundings);
        }
        sweeper =
                new ClientProcess(
                        hostOfUser(TestBed.SWEEP),
                        setup(
                                TestBed.SWEEP,
                                Clients.sweep(schedule.clients()),
                                schedule.seed(),
                                Optional.empty()),
                        lives::incrementAndGet,
                        surroundings);
        watcher =
                StatusWatcher.start(
                        hostOfWatcher(schedule),
                        List.copyOf(nodes.keySet()),
                        WATCH_INTERVAL,
                        folder.resolve("watch.err"),
                        events);
        testBed.cleanup().process(watcher.pid());
        operator =
                new MemberOperator(
                        hostOfUser(TestBed.WATCH),
                        List.copyOf(nodes.keySet()),
                        folder.resolve("members.err"),
                        testBed.cleanup()::process,
                        events,
                        watcher);
    }

    static List<String> nodeNames(Schedule schedule) {
        return IntStream.rangeClosed(1, schedule.nodes()).mapToObj(i -> "n" + i).toList();
    }

    static List<String> clientNames(Schedule schedule) {
        return IntStream.rangeClosed(1, schedule.clients().size()).mapToObj(i -> "c" + i).toList();
    }

    private static List<String> hostNames(Schedule schedule) {
        return Stream.concat(nodeNames(schedule).stream(), clientNames(schedule).stream()).toList();
    }

    /** Each client is a user. Half of them have a certificate, which a gateway cannot forward. */
    private Secrets createSecrets(Schedule schedule) throws IOException {
        Secrets created = Secrets.create(folder.resolve("tls"), nodeNames(schedule));
        created.addSecret(TestBed.SWEEP);
        List<String> names = clientNames(schedule);
        for (int i = 0; i < names.size(); i++) {
            if (i % 2 == 0 || Clients.usesGateway(schedule.clients().get(i))) {
                created.addSecret(names.get(i));
            } else {
                created.addCertificate(names.get(i));
            }
        }
        return created;
    }

    private Host hostOfWatcher(Schedule schedule) {
        Host host = hostOfUser(TestBed.WATCH);
        return schedule.clients().contains(WorkloadKind.STEADY.name())
                ? host.withVariable(StatusWatcher.HEALTH_VARIABLE, "1")
                : host;
    }

    private Host hostOfUser(String name) {
        Host host = testBed.network().host(name);
        return secrets.map(each -> each.securing(host)).orElse(host);
    }

    /** Starts the program that adds the users of a run with TLS. The cluster must have a leader. */
    Process addUsers(Schedule schedule) {
        List<String> names = clientNames(schedule);
        List<String> users = new ArrayList<>(List.of(TestBed.SWEEP));
        List<String> administrators = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            boolean isOperator = schedule.clients().get(i).equals(WorkloadKind.OPERATOR.name());
            (isOperator ? administrators : users).add(names.get(i));
        }
        UserSetup.Task task =
                new UserSetup.Task(
                        nodeNames(schedule),
                        users,
                        administrators,
                        Clients.countOfRedis(schedule) > 0);
        Process program =
                UserSetup.start(hostOfUser(TestBed.WATCH), task, folder.resolve("users.err"));
        testBed.cleanup().process(program.pid());
        return program;
    }

    /**
     * Lets the clients that reach only some nodes connect only to current followers, so that they
     * begin with a relay. Refusals are better than cuts, whose lost packets count towards the proof
     * of other network faults.
     */
    void limitReach(Schedule schedule) {
        List<String> followers = new ArrayList<>(nodes.keySet());
        standing().view().leader().ifPresent(followers::remove);
        List<String> names = clientNames(schedule);
        for (int i = 0; i < names.size(); i++) {
            WorkloadKind kind = WorkloadKind.valueOf(schedule.clients().get(i));
            if (kind.reachesOnlySomeNodes()) {
                String client = names.get(i);
                List<String> reached = followers.subList(0, kind == WorkloadKind.ONE_NODE ? 1 : 2);
                Set<Link> closed =
                        nodes.keySet().stream()
                                .filter(node -> !reached.contains(node))
                                .map(node -> new Link(client, node))
                                .collect(Collectors.toSet());
                if (testBed.canRefuse()) {
                    links.refuse(client, closed);
                } else {
                    links.cut(client, closed);
                }
                events.accept(
                        new Event.Noted(
                                System.nanoTime(),
                                Event.Noted.REACH,
                                client,
                                String.join(",", reached)));
            }
        }
    }

    /** Starts the program that reads the lock history of each node that runs. */
    Process readLockHistories() {
        Process program =
                HistoryProbe.start(
                        hostOfUser(TestBed.WATCH),
                        nodes.values().stream()
                                .filter(ChaosNode::isRunning)
                                .map(ChaosNode::name)
                                .toList(),
                        folder.resolve(LOCK_HISTORY),
                        folder.resolve("lock-history.err"));
        testBed.cleanup().process(program.pid());
        return program;
    }

    /** Moves what that program has read into the events. */
    void recordLockHistories() {
        Path file = folder.resolve(LOCK_HISTORY);
        for (String line : Unchecked.get(() -> Files.readAllLines(file))) {
            events.accept(Unchecked.get(() -> EventLine.parse(line)));
        }
        Unchecked.run(() -> Files.delete(file));
    }

    private void addNode(String name, Schedule schedule, NodeProgram program) throws IOException {
        Path own = folder.resolve(name);
        Path disk = testBed.disk(name).map(each -> each.folder()).orElse(own);
        Optional<ClockShim> clock = clock(name);
        Optional<FsShim> files =
                testBed.tools().map(tools -> new FsShim(tools, own.resolve("files"), disk));
        ApplyDelay apply = ApplyDelay.create(own.resolve("apply"));
        ChaosNode node =
                new ChaosNode(
                        testBed.network().host(name),
                        nodeNames(schedule),
                        new NodeSettings(
                                own,
                                disk.resolve("data"),
                                folder.resolve("journals"),
                                SNAPSHOT_INTERVAL,
                                SNAPSHOT_MARGIN,
                                configuration(name, schedule)),
                        program.with(apply.variables())
                                .with(
                                        Shim.environment(
                                                Stream.<Optional<? extends Shim>>of(clock, files)
                                                        .<Shim>flatMap(Optional::stream)
                                                        .toList())),
                        isRunning -> testBed.network().setRunning(name, isRunning),
                        this::onEvent);
        nodes.put(name, node);
        faultTools.put(
                name,
                new FaultTools(
                        node,
                        clock,
                        files,
                        testBed.disk(name),
                        Optional.of(node.data()),
                        Optional.of(apply)));
    }

    private List<String> configuration(String node, Schedule schedule) {
        List<String> lines = new ArrayList<>();
        String address = testBed.network().host(node).address();
        if (schedule.steps().stream().anyMatch(step -> step.kind().changesMembers())
                || schedule.clients().contains(WorkloadKind.OPERATOR.name())
                || schedule.tls()) {
            lines.add("admin-secret: " + NodeSettings.ADMIN_SECRET);
        }
        if (Clients.countOfRedis(schedule) > 0) {
            lines.add("redis-address: %s:%d".formatted(address, Network.REDIS_PORT));
            lines.add("redis: {advertised-address: '%s:%d'}".formatted(node, Network.REDIS_PORT));
        }
        if (schedule.clients().contains(WorkloadKind.HTTP_CALLERS.name())) {
            lines.add("api-address: %s:%d".formatted(address, Network.API_PORT));
        }
        secrets.ifPresent(each -> lines.add(each.configuration(node)));
        return lines;
    }

    private void addClient(
            String name,
            WorkloadSpec workload,
            long seed,
            int loadPercent,
            AtomicLong lives,
            ClientProcess.Surroundings surroundings) {
        Optional<ClockShim> clock = clock(name);
        ClientProcess client =
                new ClientProcess(
                        hostOfUser(name)
                                .withVariable(Bursts.VARIABLE, Integer.toString(loadPercent)),
                        setup(name, workload, seed, clock),
                        lives::incrementAndGet,
                        surroundings);
        clients.put(name, client);
        faultTools.put(name, FaultTools.ofClient(client, clock));
    }

    private ClientSetup setup(
            String name, WorkloadSpec workload, long seed, Optional<ClockShim> clock) {
        List<String> endpoints =
                nodes.keySet().stream().map(node -> node + ":" + Network.CLIENT_PORT).toList();
        return new ClientSetup(
                workload,
                seed,
                endpoints,
                folder.resolve(name),
                Stream.of(Sabotage.folderOf(folder)).filter(Files::exists).toList(),
                Shim.environment(clock.<Shim>map(each -> each).stream().toList()));
    }

    private Optional<ClockShim> clock(String name) {
        Path file = folder.resolve(name).resolve("clock");
        return testBed.tools().map(tools -> new ClockShim(tools, file));
    }

    /** Registers each new process for cleanup, in case the harness dies. */
    private void onEvent(Event event) {
        if (event instanceof Event.NodeStarted started) {
            testBed.cleanup().process(started.pid());
        } else if (event instanceof Event.ClientStarted started) {
            testBed.cleanup().process(started.pid());
        }
        events.accept(event);
    }

    Map<String, ChaosNode> nodes() {
        return nodes;
    }

    Map<String, ClientProcess> clients() {
        return clients;
    }

    /** Returns the final client, which checks that all locks are free. */
    ClientProcess sweeper() {
        return sweeper;
    }

    StatusWatcher watcher() {
        return watcher;
    }

    /** Returns the current state of the cluster. */
    FaultTimeline.Standing standing() {
        Optional<Event.NodeSeen> leader = watcher.leader();
        return new FaultTimeline.Standing(
                new ClusterView(
                        List.copyOf(nodes.keySet()),
                        leader.map(Event.NodeSeen::node),
                        List.copyOf(clients.keySet())),
                leader.map(Event.NodeSeen::term).orElse(0L));
    }

    ClusterFaults faults() {
        return ClusterFaults.of(
                links,
                testBed.control(),
                operator,
                new NodeLogs(watcher, nodes),
                List.copyOf(nodes.keySet()),
                List.copyOf(clients.keySet()),
                faultTools);
    }

    /** Continues pending work of the nodes. Must be called often. */
    void tick() {
        nodes.values().forEach(ChaosNode::tick);
    }

    @Override
    public void close() {
        operator.close();
        watcher.close();
        sweeper.close();
        clients.values().forEach(ClientProcess::close);
        nodes.values().forEach(ChaosNode::close);
    }
}
