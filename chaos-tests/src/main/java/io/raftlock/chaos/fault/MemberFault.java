package io.raftlock.chaos.fault;

import io.raftlock.chaos.history.Event.Membership;
import io.raftlock.chaos.host.DataFolder;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;

/**
 * Has a node leave the cluster and return with an empty disk. Either the node is removed, and added
 * again later, or it loses its disk and is replaced. Continues until the node votes again, however
 * long other faults prevent that. Owned by the driver's thread.
 */
final class MemberFault implements ActiveFault {
    /** How long a removed node may run on if other faults keep it from learning of its removal. */
    private static final long EXIT_NANOS = 15_000_000_000L;

    /** Time for a node with an empty disk to do harm before the cluster is asked to take it. */
    private static final long ALONE_NANOS = 3_000_000_000L;

    /** Part of the duration after which a removed node is added again. */
    private static final double AWAY_SHARE = 0.6;

    private final MemberFaults faults;
    private final FaultTools host;
    private final Victim victim;
    private final DataFolder data;
    private final boolean isRemoved;
    private final boolean isStartedAtOnce;
    private final long awayNanos;
    private Phase phase = Phase.WAITING;
    private long beganNanos;
    private long phaseNanos;
    private boolean isStarted;
    private String exit = "";

    private enum Phase {
        /** Another node has no disk, or there is no leader to ask for the removal. */
        WAITING,
        /** The cluster removes the node. */
        LEAVING,
        /** The node is about to lose its disk. */
        ERASING,
        /** The node has an empty disk and must not participate. */
        AWAY,
        /** The cluster has been asked to take the node with its new disk. */
        JOINING,
        OVER
    }

    /**
     * @param isRemoved whether the node is removed and added, rather than replaced
     * @param isStartedAtOnce whether the node is started before the cluster has accepted it
     */
    MemberFault(
            MemberFaults faults,
            FaultTools host,
            boolean isRemoved,
            int holdMillis,
            boolean isStartedAtOnce) {
        this.faults = faults;
        this.host = host;
        this.isRemoved = isRemoved;
        this.isStartedAtOnce = isStartedAtOnce;
        victim = host.victim();
        data = host.requireData();
        awayNanos = (long) (Duration.ofMillis(holdMillis).toNanos() * AWAY_SHARE);
    }

    @Override
    public void tick(long nowNanos) {
        switch (phase) {
            case WAITING -> {
                if ((!isRemoved || faults.changes.hasLeader()) && faults.mayBegin(this)) {
                    beganNanos = nowNanos;
                    begin(nowNanos);
                }
            }
            case LEAVING -> {
                if (!faults.changes.isComplete()) {
                    phaseNanos = nowNanos;
                } else if (!victim.isRunning() || nowNanos - phaseNanos >= EXIT_NANOS) {
                    exit = exit();
                    next(Phase.ERASING, nowNanos);
                }
            }
            case ERASING -> erase(nowNanos);
            case AWAY -> {
                boolean isBack = !isRemoved || nowNanos - beganNanos >= awayNanos;
                if (isBack && nowNanos - phaseNanos >= ALONE_NANOS && faults.changes.hasLeader()) {
                    data.admit();
                    faults.changes.begin(
                            isRemoved ? Membership.ADD : Membership.REPLACE, victim.name());
                    next(Phase.JOINING, nowNanos);
                }
            }
            case JOINING -> join(nowNanos);
            case OVER -> {}
        }
    }

    private void next(Phase next, long nowNanos) {
        phase = next;
        phaseNanos = nowNanos;
    }

    private void begin(long nowNanos) {
        if (isRemoved) {
            victim.allowRemoval(true);
            faults.changes.begin(Membership.REMOVE, victim.name());
            next(Phase.LEAVING, nowNanos);
        } else {
            next(Phase.ERASING, nowNanos);
        }
    }

    private String exit() {
        return victim.isRunning()
                ? "did not exit"
                : "exited with code " + victim.awaitEnd(Duration.ZERO);
    }

    private void erase(long nowNanos) {
        faults.processes.end(List.of(host));
        try {
            data.erase();
        } catch (UncheckedIOException noDisk) {
            // Another fault has taken the disk, and will return it.
            return;
        }
        if (isStartedAtOnce) {
            start();
        }
        next(Phase.AWAY, nowNanos);
    }

    private void join(long nowNanos) {
        if (faults.changes.isComplete()) {
            data.settle();
            victim.allowRemoval(false);
            faults.isOver(this);
            next(Phase.OVER, nowNanos);
        } else if (faults.changes.isAccepted() && !isStarted) {
            start();
        }
    }

    private void start() {
        isStarted = true;
        ProcessFaults.start(List.of(host));
    }

    /** Whether the node votes again, or the fault could not begin in time. */
    @Override
    public boolean isDone() {
        return phase == Phase.OVER || phase == Phase.WAITING;
    }

    @Override
    public boolean mayBeAbandoned() {
        return false;
    }

    @Override
    public String end() {
        if (phase != Phase.OVER) {
            return "";
        }
        return isRemoved
                ? "%s was removed, %s, and was added with an empty disk"
                        .formatted(victim.name(), exit)
                : victim.name() + " was replaced with an empty disk";
    }
}
