package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.backup.BackupException;
import io.raftlock.server.backup.FirstState;
import io.raftlock.server.backup.Restored;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The nodes and the one log that consensus makes of theirs: committed entries, and behind them what
 * the leader has appended. Of that, a new leader keeps a first part and drops the rest.
 */
final class SimCluster {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final long WATCH_MILLIS = 100;

    /** As whom all clients ask, once there is such a user. */
    static final String USER = "sim";

    static final String NAME = "production";

    /** Until what was proposed in vain is proposed again, and some ticks. */
    private static final long BEGINNING_MILLIS = 1_300;

    final Timeline timeline;
    final Chance chance;
    final SimNetwork network;
    final History history;
    final InternalLimits limits;
    private final boolean isPunctual;
    final List<SimNode> nodes = new ArrayList<>();
    private final World world;

    /** By index, from 1 on; null stands for an entry of the engine's own. */
    private final List<Proposed> committed = new ArrayList<>();

    private final List<Proposed> tail = new ArrayList<>();

    /** What the leader needs beyond the usual to commit an entry, or to confirm that it leads. */
    long slownessNanos;

    /** How long the followers take at most to replace a leader. */
    long longestElectionMillis = Long.MAX_VALUE;

    private long term;
    private SimNode leader;
    private long leaderlessMillis;
    private long patienceMillis = 100;
    private long stalledUntilNanos;
    private long refusingUntilNanos;
    private final long upgradedAtNanos;

    private Snapshot backup = Snapshot.EMPTY;
    private long refoundedAtNanos;
    private final List<String> formerIds = new ArrayList<>();

    /** How long leaders have worked undisturbed, and how often that began anew. */
    private long ledMillis;

    private int beginnings;
    private boolean disturbed;
    private final Map<SessionId, Noted> noted = new HashMap<>();

    /** When a session got its checkpoint, in terms of the above. */
    private record Noted(long ledMillis, int beginnings, long ttlMillis) {}

    SimCluster(World world) {
        timeline = world.timeline;
        chance = world.chance;
        history = world.history;
        limits = world.limits;
        isPunctual = world.isPunctual();
        this.world = world;
        network = new SimNetwork(world, this);
        upgradedAtNanos = isPunctual || chance.percent(85) ? 0 : chance.millisBetween(0, 12_000);
        for (int id = 1; id <= world.schedule.nodes(); id++) {
            nodes.add(new SimNode("node-" + id + ":7401", this, world.schedule));
        }
        watch();
    }

    boolean isLate(double percent) {
        return !isPunctual && chance.percent(percent);
    }

    String[] addresses() {
        return nodes.stream().map(node -> node.address).toArray(String[]::new);
    }

    ClusterIdentity identityAt(String address) {
        return new ClusterIdentity(NAME, id(), true, address, List.of(), formerIds);
    }

    private String id() {
        return "cluster-" + formerIds.size();
    }

    SimNode node(String address) {
        return nodes.stream().filter(node -> node.address.equals(address)).findAny().orElseThrow();
    }

    /** The leader learns the members' formats at some time, or knew them before. */
    int formatOfAll() {
        return timeline.nowNanos() < upgradedAtNanos ? 0 : Formats.NEWEST;
    }

    long commitIndex() {
        return committed.size();
    }

    Proposed entry(long index) {
        return committed.get((int) index - 1);
    }

    long term() {
        return term;
    }

    SimNode leader() {
        return leader;
    }

    boolean leads(SimNode node, long inTerm) {
        return node == leader && inTerm == term;
    }

    // -- the log

    void append(Proposed proposed) {
        // What a deposed leader appends stays on its own disk, and is never committed.
        if (leads(proposed.by, proposed.term)) {
            tail.add(proposed);
            commitLater(proposed, slownessNanos + chance.millisBetween(0.2, isLate(3) ? 900 : 8));
        }
    }

    private void commitLater(Proposed proposed, long nanos) {
        timeline.in(nanos, () -> commit(proposed));
    }

    private void commit(Proposed proposed) {
        if (!tail.contains(proposed)) {
            return;
        }
        if (!leader.isWorking() || timeline.nowNanos() < stalledUntilNanos || !hasMajority()) {
            commitLater(proposed, chance.millisBetween(5, 50));
            return;
        }
        Proposed next;
        do {
            next = tail.remove(0);
            committed.add(next);
        } while (next != proposed);
        leader.applyTo(commitIndex());
        for (SimNode node : nodes) {
            if (node != leader) {
                node.catchUpLater();
            }
        }
    }

    // -- elections

    private boolean hasMajority() {
        int available = 0;
        for (SimNode node : nodes) {
            available += node.isAvailable() ? 1 : 0;
        }
        return available > nodes.size() / 2;
    }

    private void watch() {
        leaderlessMillis =
                leader != null && leader.isWorking() ? 0 : leaderlessMillis + WATCH_MILLIS;
        if (leaderlessMillis >= Math.min(patienceMillis, longestElectionMillis) && hasMajority()) {
            elect(chance.oneOf(nodes.stream().filter(SimNode::isAvailable).toList()));
        }
        if (leader != null) {
            leader.checkNobodyOutlivesItsTime(hasMajority());
        }
        checkSilentSessionsEnd();
        timeline.inMillis(WATCH_MILLIS, this::watch);
    }

    /** However often leaders change, a session with a checkpoint ends in bounded time. */
    private void checkSilentSessionsEnd() {
        boolean works =
                leader != null
                        && leader.isWorking()
                        && hasMajority()
                        && timeline.nowNanos() >= disturbedUntilNanos();
        beginnings += works && disturbed ? 1 : 0;
        disturbed = !works;
        ledMillis += works ? WATCH_MILLIS : 0;
        noted.forEach(
                (session, since) -> {
                    long grace = graceMillis(since.ttlMillis()) + BEGINNING_MILLIS;
                    long allowed =
                            (long) (since.ttlMillis() * 1.02)
                                    + (beginnings - since.beginnings() + 1) * grace;
                    require(
                            ledMillis - since.ledMillis() <= allowed,
                            "session %s has a checkpoint and lives on for %d ms",
                            session,
                            ledMillis - since.ledMillis());
                });
    }

    /**
     * An Attach renews a session without clearing its checkpoint, and may arrive after its client
     * has gone.
     */
    void heardAgain(SessionId session) {
        noted.computeIfPresent(
                session, (same, since) -> new Noted(ledMillis, beginnings, since.ttlMillis()));
    }

    private static long graceMillis(long ttlMillis) {
        long nanos = Lifetimes.graceNanos(TimeUnit.MILLISECONDS.toNanos(ttlMillis));
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    /** The first node to apply it reports each entry. */
    void logHasGrown() {
        world.beliefs.checkAll();
        Map<SessionId, Long> ttlMillisOfSilent = Lifetimes.silentSessions(history.state());
        noted.keySet().retainAll(ttlMillisOfSilent.keySet());
        ttlMillisOfSilent.forEach(
                (session, ttl) ->
                        noted.computeIfAbsent(
                                session, since -> new Noted(ledMillis, beginnings, ttl)));
    }

    void elect(SimNode next) {
        if (!next.isAvailable() || !hasMajority()) {
            return;
        }
        leaderlessMillis = 0;
        patienceMillis = chance.between(300, chance.percent(25) ? 9_000 : 2_500);
        SimNode before = leader;
        world.mayHaveDroppedRelease |= term > 0;
        term++;
        timeline.trace(next.address, "is elected in term", term);
        beginnings++;
        leader = next;
        committed.addAll(tail.subList(0, (int) chance.between(0, tail.size())));
        tail.clear();
        // Also a former leader that has not heard of its successor steps down before it campaigns.
        next.stopLeading();
        if (before != null && before != next) {
            before.learnOfTermLater(term);
        }
        next.applyTo(commitIndex());
        next.startLeading(term);
        committed.add(null);
        nodes.forEach(SimNode::catchUpLater);
    }

    // -- the cluster is lost

    void backUp() {
        if (leader != null && leader.isWorking()) {
            backup = leader.read(LockStateMachine::snapshot);
        }
    }

    /**
     * All nodes are lost at once, and the log with them. A new cluster begins with the last backup,
     * or with what the node had that lagged most.
     */
    void refound(boolean fromBackup) {
        if (timeline.nowNanos() == refoundedAtNanos) {
            return; // nobody founds two clusters at once
        }
        refoundedAtNanos = timeline.nowNanos();
        Snapshot copy =
                fromBackup
                        ? backup
                        : nodes.stream()
                                .map(node -> node.read(LockStateMachine::snapshot))
                                .min(Comparator.comparingLong(Snapshot::appliedIndex))
                                .orElseThrow();
        Snapshot first = firstState(copy);
        formerIds.add(id());
        committed.clear();
        committed.add(null);
        tail.clear();
        leader = null;
        noted.clear();
        history.refounded(first);
        nodes.forEach(node -> node.beginAnew(first));
    }

    private Snapshot firstState(Snapshot copy) {
        try {
            long epochBase =
                    FirstState.epochBase(
                            START,
                            copy.highestToken(),
                            START.plusNanos(timeline.nowNanos()),
                            OptionalLong.empty());
            return Restored.state(copy, epochBase, 1);
        } catch (BackupException impossible) {
            throw new AssertionError("the clock only goes forward", impossible);
        }
    }

    void stall(long millis) {
        long endNanos = timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        stalledUntilNanos = Math.max(stalledUntilNanos, endNanos);
    }

    long stalledForNanos() {
        return Math.max(0, stalledUntilNanos - timeline.nowNanos());
    }

    void heal() {
        network.calmDown();
        nodes.forEach(SimNode::heal);
    }

    void refuse(long millis) {
        world.mayHaveDroppedRelease = true;
        refusingUntilNanos = timeline.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    boolean isRefusing() {
        return timeline.nowNanos() < refusingUntilNanos && chance.percent(60);
    }

    long disturbedUntilNanos() {
        return Math.max(stalledUntilNanos, refusingUntilNanos);
    }
}
