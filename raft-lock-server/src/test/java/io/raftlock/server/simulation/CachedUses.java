package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.SessionState;
import io.raftlock.client.internal.base.HandOffLimit;

/**
 * The uses of one cached hold within its client. After a recall only local hand-offs may follow,
 * within their limits; none after a forced release, and none while the session is suspect.
 */
final class CachedUses {
    private record Moment(long step, long nanos) {}

    private final World world;

    // Each is null until it has happened.
    private Moment recalled;
    private Moment forced;
    private Moment released;

    private boolean wasSuspectAtRelease;
    private int turnsSinceRecall;

    CachedUses(World world) {
        this.world = world;
    }

    /** A recall reaches the client's loop. */
    void recalled(boolean isForced) {
        recalled = recalled == null ? now() : recalled;
        forced = forced == null && isForced ? now() : forced;
    }

    /** A use is about to end. */
    void released(Program by) {
        released = now();
        wasSuspectAtRelease = by.client.sessionState() == SessionState.SUSPECT;
    }

    /**
     * A call has returned a spare token. The client gave it out after the call began and after the
     * previous use, but maybe some time before the caller woke up.
     *
     * @param lastFrameStep when the client last heard from a node
     */
    void taken(Call call, Object what, long lastFrameStep) {
        boolean hasWaited = released != null && released.step > call.beganAtStep;
        Moment earliest = hasWaited ? released : new Moment(call.beganAtStep, call.beganNanos);
        if (hasWaited && call.handOff.isEnabled()) {
            world.count(Feature.HAND_OFF);
        }
        require(
                !wasSuspectAtRelease || lastFrameStep >= released.step,
                "%s is taken while its session is suspect",
                what);
        require(
                forced == null || forced.step >= earliest.step,
                "%s is taken after a forced release",
                what);
        if (recalled != null && recalled.step < earliest.step) {
            checkLimit(call, what, earliest.nanos - recalled.nanos);
        }
    }

    private void checkLimit(Call call, Object what, long nanosSinceRecall) {
        HandOffLimit limit = call.handOff;
        require(limit.isEnabled(), "%s is taken after its recall", what);
        turnsSinceRecall++;
        require(
                turnsSinceRecall <= limit.maxTurns()
                        && nanosSinceRecall <= call.program.process.trueNanos(limit.maxTime()),
                "%s is hand-off %d, %d ns after its recall, with a limit of %s",
                what,
                turnsSinceRecall,
                nanosSinceRecall,
                limit);
        world.count(Feature.HAND_OFF_WHILE_OTHERS_WAIT);
        if (turnsSinceRecall == limit.maxTurns()) {
            world.count(Feature.LAST_HAND_OFF);
        }
    }

    private Moment now() {
        return new Moment(world.timeline.steps(), world.timeline.nowNanos());
    }
}
