package io.raftlock.chaos.ledger;

import io.raftlock.server.lock.Command;

import java.util.ArrayList;
import java.util.List;

/**
 * Tracks forced releases during a replay. It works out which holds each one is for and when they
 * may end. It does not know cached locks, which no workload forces.
 */
final class ForceTracker {

    /** How long after the grace period a holder with a session may take to stop. */
    private static final long STOP_MILLIS = 500;

    private final HoldTracker holds;
    private final KeyTracker keys;
    private final List<LoggedForce> forces = new ArrayList<>();

    ForceTracker(HoldTracker holds, KeyTracker keys) {
        this.holds = holds;
        this.keys = keys;
    }

    /**
     * Notes a forced release.
     *
     * @param isDone whether it found a hold, according to the state machine
     */
    void forced(Command.ForceRelease force, boolean isDone, long position) {
        List<LoggedHold> meant =
                holds.open(force.name()).stream()
                        .filter(hold -> force.token() == 0 || hold.token() == force.token())
                        .toList();
        if (isDone == meant.isEmpty()) {
            holds.anomaly(
                    "%s was %s at %d, although it is for %s"
                            .formatted(force, isDone ? "done" : "refused", position, meant));
        }
        long graceEndMillis = holds.clockMillis() + Math.max(1, force.graceMillis());
        for (LoggedHold hold : meant) {
            boolean hasSession = !holds.isReserved(force.name(), hold.token());
            holds.forceEnd(hold, graceEndMillis + (hasSession ? STOP_MILLIS : 0));
            keys.revoked(force.name(), position);
            long call = NumberedCommand.callOf(force.reason());
            forces.add(
                    new LoggedForce(
                            position, call, hold.lock(), hold.token(), force.graceMillis()));
        }
    }

    List<LoggedForce> forces() {
        return List.copyOf(forces);
    }
}
