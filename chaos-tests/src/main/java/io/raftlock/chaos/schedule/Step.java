package io.raftlock.chaos.schedule;

import java.util.stream.Stream;

/**
 * A fault in a schedule.
 *
 * @param afterMillis delay after the beginning of the previous step or of the schedule
 * @param holdMillis duration
 * @param amount parameter whose meaning depends on the kind, or 0
 * @param pick selects among the hosts that the role can refer to, modulo their number
 */
public record Step(
        int afterMillis, FaultKind kind, Role role, int holdMillis, int amount, int pick) {
    public Step {
        if (!kind.roles().contains(role)) {
            throw new IllegalArgumentException(
                    "%s is for one of %s, but the step has %s".formatted(kind, kind.roles(), role));
        }
        if (afterMillis < 0 || holdMillis < 0) {
            throw new IllegalArgumentException("a step's times are not negative: " + afterMillis);
        }
    }

    /** Creates a step without an amount for the first host with a role. */
    public static Step of(int afterMillis, FaultKind kind, Role role, int holdMillis) {
        return new Step(afterMillis, kind, role, holdMillis, 0, 0);
    }

    /** Returns this step with another delay. */
    public Step after(int millis) {
        return new Step(millis, kind, role, holdMillis, amount, pick);
    }

    /** Returns this step with a minimum duration. */
    public Step atLeast(int millis) {
        return new Step(afterMillis, kind, role, Math.max(holdMillis, millis), amount, pick);
    }

    /** Returns this step for another host with the same role. */
    public Step pick(int other) {
        return new Step(afterMillis, kind, role, holdMillis, amount, other);
    }

    /** Returns this step with an amount. */
    public Step amount(int value) {
        return new Step(afterMillis, kind, role, holdMillis, value, pick);
    }

    /**
     * Returns by how much this step can move the times that a node reports. A strobe sets the wall
     * clock ahead and behind in turn. A jump of the monotonic clock also moves times either way,
     * because the leader notices it late.
     */
    public Stream<Integer> clockShiftsMillis() {
        if (kind == FaultKind.WALL_STROBE || kind == FaultKind.CLOCK_JUMP) {
            return Stream.of(amount, -amount);
        }
        return kind == FaultKind.WALL_JUMP ? Stream.of(amount) : Stream.empty();
    }

    @Override
    public String toString() {
        return "+%.1f s %s of %s for %.1f s%s"
                .formatted(
                        afterMillis / 1000.0,
                        kind,
                        role,
                        holdMillis / 1000.0,
                        amount == 0 ? "" : ", " + amount);
    }
}
