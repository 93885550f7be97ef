package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.relay.RelayHost;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * One node: the real front end, ticker and state machine on a simulated Raft engine, which is this
 * class together with {@link SimCluster}.
 */
final class SimNode implements ReplicatedLog {
    final String address;
    final Lifetimes lifetimes;

    private final boolean hasRelays;
    private final SimCluster cluster;
    private final Timeline timeline;
    private final Chance chance;
    private final DriftingClock clock;

    // What a crash leaves.
    private Snapshot saved = Snapshot.EMPTY;

    // What a crash takes.
    private Lane engine;
    private Lane sockets;
    private Lane timers;
    private Lane relayLane;
    private RelayHost relayHost;
    private boolean isPassingOn;
    private VirtualNode<SimNode> service;
    private LockStateMachine machine;
    private long applied;
    private final Set<Proposed> underWay = new LinkedHashSet<>();
    private Proposed batch;

    /** The last term in which it has led, and the last of which it has heard. */
    private long term;

    private long heardTerm;
    private String leaderAddress;
    private boolean leading;
    private boolean catchingUp;

    private boolean down;
    private boolean isolated;
    private boolean lagging;

    SimNode(String address, SimCluster cluster, Schedule schedule) {
        this.address = address;
        this.cluster = cluster;
        timeline = cluster.timeline;
        chance = cluster.chance;
        clock = chance.clock();
        hasRelays = schedule.has(Schedule.Trait.RELAYS);
        lifetimes = new Lifetimes(timeline);
        start();
    }

    private void start() {
        engine = new Lane(timeline, clock);
        sockets = new Lane(timeline, clock);
        timers = new Lane(timeline, clock);
        relayLane = hasRelays ? new Lane(timeline, clock) : null;
        down = false;
        batch = null;
        term = 0;
        leaderAddress = "";
        catchingUp = false;
        load(saved);
        service = new VirtualNode<>(address, this, new LateTimers(timers), cluster.limits);
        service.identifyAs(this::identity);
        if (hasRelays) {
            relayHost = service.enableRelays();
            relayLane.schedule(() -> cluster.network.relays.connect(this), 0);
        }
    }

    private List<Lane> lanes() {
        return hasRelays
                ? List.of(engine, sockets, timers, relayLane)
                : List.of(engine, sockets, timers);
    }

    ClusterIdentity identity() {
        return cluster.identityAt(address);
    }

    private final class LateTimers implements Scheduler {
        private final Lane lane;

        LateTimers(Lane lane) {
            this.lane = lane;
        }

        @Override
        public long nanoTime() {
            return lane.nanoTime();
        }

        @Override
        public void schedule(Runnable task, long delayNanos) {
            lane.schedule(task, delayNanos + chance.millisBetween(0, delayNanos == 0 ? 2 : 20));
        }
    }

    boolean isDown() {
        return down;
    }

    boolean isAvailable() {
        return !down && !engine.isPaused() && !isolated;
    }

    boolean isWorking() {
        return isAvailable() && leading;
    }

    /** Whether it believes so. */
    boolean leadsIn(long inTerm) {
        return leading && term == inTerm;
    }

    void attached(SessionId session) {
        cluster.heardAgain(session);
    }

    boolean isIsolated() {
        return isolated;
    }

    Lane relayLane() {
        return relayLane;
    }

    RelayHost relayHost() {
        return relayHost;
    }

    /** Runs what passes the leader's frames on to this node's clients. */
    void passOn(Runnable delivery) {
        isPassingOn = true;
        delivery.run();
        isPassingOn = false;
    }

    boolean isPassingOn() {
        return isPassingOn;
    }

    Lane sockets() {
        return sockets;
    }

    VirtualNode<?>.Connection accept(Consumer<ResponseFrame> responses, Runnable closedByNode) {
        return service.accept(responses, closedByNode);
    }

    // -- faults

    void crash(long millis) {
        if (!down) {
            stop();
            timeline.inMillis(millis, this::restart);
        }
    }

    private void stop() {
        down = true;
        leading = false;
        underWay.clear();
        lanes().forEach(Lane::stop);
        lifetimes.disturbedFor(0);
        cluster.network.died(this);
    }

    private void restart() {
        if (down) {
            start();
            catchUpLater();
        }
    }

    /** Threads and sockets come back in any order. */
    void pause(long millis) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(millis);
        for (Lane lane : lanes()) {
            lane.pause(nanos + chance.millisBetween(0, 50));
        }
        lifetimes.disturbedFor(nanos);
    }

    void isolate(long millis) {
        isolated = true;
        timeline.inMillis(millis, this::rejoin);
    }

    private void rejoin() {
        isolated = false;
        lifetimes.disturbedFor(0);
        catchUpLater();
    }

    void lag(long millis) {
        lagging = true;
        timeline.inMillis(
                millis,
                () -> {
                    lagging = false;
                    catchUpLater();
                });
    }

    void heal() {
        restart();
        lagging = false;
        if (engine.isPaused()) {
            pause(0);
        }
        rejoin();
    }

    void save() {
        if (!down) {
            saved = machine.snapshot();
        }
    }

    /** Replaces the state by another node's, as when the log does not reach back far enough. */
    void install(SimNode from) {
        if (isAvailable() && !leading && !from.down && from.applied > applied) {
            load(from.machine.snapshot());
            saved = machine.snapshot();
            catchUpLater();
        }
    }

    /** The node has lost its disk, and gets the first state of a new cluster. */
    void beginAnew(Snapshot first) {
        stop();
        saved = first;
        start();
    }

    private void load(Snapshot snapshot) {
        machine = new LockStateMachine(Bytes.written(snapshot));
        applied = snapshot.appliedIndex();
        if (applied > 0) {
            cluster.history.checkState(machine.snapshot());
        }
    }

    // -- applying entries

    void catchUpLater() {
        if (!catchingUp && !down) {
            catchingUp = true;
            engine.schedule(
                    this::catchUp, chance.millisBetween(0.5, cluster.isLate(5) ? 1_500 : 200));
        }
    }

    private void catchUp() {
        catchingUp = false;
        if (isolated || lagging) {
            return;
        }
        if (!cluster.leads(this, term)) {
            stopLeading();
        }
        applyTo(cluster.commitIndex());
        if (!leading) {
            hearOf(cluster.leader());
        }
        // The effects of all entries are compared; whole states cost more.
        if (chance.percent(10)) {
            cluster.history.checkState(machine.snapshot());
        }
    }

    private void hearOf(SimNode leader) {
        if (leader == null || leader == this) {
            return;
        }
        if (!leader.address.equals(leaderAddress) || leader.term > heardTerm) {
            heardTerm = cluster.term();
            leaderAddress = leader.address;
            service.events().leaderHeard(leaderAddress);
        }
    }

    void applyTo(long target) {
        while (applied < target) {
            Proposed next = cluster.entry(++applied);
            if (next != null) {
                apply(applied, next);
            }
        }
        service.events().batchEnded();
    }

    private void apply(long index, Proposed next) {
        Applied effect = machine.apply(index, next.entry());
        if (cluster.history.applied(index, next.entry(), effect, machine::snapshot)) {
            timeline.trace(next.entry(), "is applied:", effect);
            cluster.logHasGrown();
        }
        if (underWay.remove(next)) {
            next.settle(slot -> new Verdict.Done(effect.outcomes().get(slot)));
            for (Outcome outcome : effect.outcomes()) {
                // A late repeat is a sign of life too, even if its connection has closed since.
                if (outcome instanceof Outcome.SessionOpened opened) {
                    lifetimes.arrived(opened.session());
                }
            }
        }
        for (Notice notice : effect.notices()) {
            if (leading && notice instanceof Notice.SessionStarted) {
                lifetimes.arrived(notice.session());
            }
        }
        service.events().applied(index, next.entry(), effect);
    }

    // -- leadership

    void startLeading(long newTerm) {
        term = newTerm;
        leaderAddress = address;
        Snapshot state = machine.snapshot();
        lifetimes.leads(state);
        service.events().leaderStarted(newTerm, state);
        leading = true;
        service.events().leaderReady();
    }

    /** A deposed leader learns of its successor; if the others do not reach it, much later. */
    void learnOfTermLater(long newTerm) {
        engine.schedule(
                () -> {
                    if (term < newTerm) {
                        stopLeading();
                    }
                },
                chance.millisBetween(0, isolated ? 12_000 : chance.percent(30) ? 4_000 : 300));
    }

    void stopLeading() {
        if (!leading) {
            return;
        }
        leading = false;
        leaderAddress = "";
        service.events().leaderStopped();
        List<Proposed> lost = new ArrayList<>(underWay);
        underWay.clear();
        lost.forEach(each -> each.settle(slot -> new Verdict.Unknown("stepped down")));
        if (batch != null) {
            batch.settle(slot -> new Verdict.NotLeader());
            batch = null;
        }
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> confirmed) {
        long inTerm = term;
        Lane asking = engine;
        timeline.in(
                cluster.slownessNanos + chance.millisBetween(0.1, isolated ? 900 : 4),
                () -> {
                    boolean leads =
                            !isolated && cluster.leads(this, inTerm) && !cluster.isRefusing();
                    long committed = cluster.commitIndex();
                    asking.schedule(
                            () -> {
                                if (leads) {
                                    applyTo(committed);
                                }
                                confirmed.accept(leads);
                            },
                            chance.millisBetween(0.1, 4));
                });
    }

    @Override
    public boolean isLeading() {
        return leading;
    }

    @Override
    public Leadership leadership() {
        return new Leadership(
                leading ? "LEADER" : "FOLLOWER",
                leading ? term : Math.max(term, heardTerm),
                leading,
                leaderAddress);
    }

    // -- proposals

    @Override
    public void propose(long inTerm, Command command, Consumer<Verdict> verdict) {
        submit(() -> inTerm, command, verdict);
    }

    @Override
    public void propose(Command command, Consumer<Verdict> verdict) {
        submit(() -> term, command, verdict);
    }

    @Override
    public void offer(Command command, Consumer<Verdict> verdict) {
        propose(command, verdict);
    }

    @Override
    public void appendOffered() {
        // A batch is appended after a random time.
    }

    /** The thread that has decided on an expiry may stall before the engine sees it. */
    private void submit(LongSupplier inTerm, Command command, Consumer<Verdict> verdict) {
        if (!(command instanceof Command.ExpireSession expire)) {
            add(inTerm.getAsLong(), command, verdict);
            return;
        }
        long decidedIn = term;
        lifetimes.checkSilence(expire.session(), machine.ttlMillis(expire.session()).orElse(0L));
        engine.schedule(
                () -> {
                    boolean isAdded = add(inTerm.getAsLong(), command, verdict);
                    require(!isAdded || term == decidedIn, "a later term inherits %s", expire);
                },
                chance.percent(50) ? cluster.stalledForNanos() : 0);
    }

    private boolean add(long inTerm, Command command, Consumer<Verdict> verdict) {
        if (!leadsIn(inTerm) || cluster.isRefusing()) {
            verdict.accept(leadsIn(inTerm) ? new Verdict.Busy() : new Verdict.NotLeader());
            return false;
        }
        if (batch == null) {
            batch = new Proposed(term, this);
            // Commands may gather while earlier entries are in flight.
            long gatherNanos = chance.percent(50) ? cluster.stalledForNanos() : 0;
            engine.schedule(
                    this::flush,
                    gatherNanos + chance.millisBetween(0, cluster.isLate(3) ? 300 : 5));
        }
        batch.add(command, verdict);
        return true;
    }

    private void flush() {
        if (batch != null) {
            Proposed full = batch;
            batch = null;
            full.seal(service.clusterMillis());
            underWay.add(full);
            cluster.append(full);
        }
    }

    // -- the state

    @Override
    public <T> T read(Function<LockStateMachine, T> reader) {
        return reader.apply(machine);
    }

    @Override
    public int formatOfAll() {
        return cluster.formatOfAll();
    }

    @Override
    public List<String> memberAddresses() {
        return List.of(cluster.addresses());
    }

    void checkNobodyOutlivesItsTime(boolean majority) {
        if (isWorking() && majority) {
            lifetimes.checkNobodyOutlivesItsTime(
                    cluster.history.state(),
                    service.clusterMillis(),
                    cluster.disturbedUntilNanos());
        } else {
            lifetimes.disturbedFor(0);
        }
    }
}
