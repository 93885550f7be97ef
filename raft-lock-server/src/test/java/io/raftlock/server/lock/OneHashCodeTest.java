package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.SessionSecret;

import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Clients can choose keys with equal hash codes. Each test takes a few seconds; with linear
 * searches among such keys it would take minutes.
 */
class OneHashCodeTest {
    private static final int KEYS = 100_000;
    private static final int PER_ENTRY = 4_000;

    /** Unlike real time, CPU time does not depend on the tests that run beside this one. */
    private static final Duration MAX_CPU_TIME = Duration.ofSeconds(30);

    private final Duration cpuTimeAtStart = cpuTime();
    private final LockStateMachine machine = new LockStateMachine();
    private final TestSession session = new TestLog(machine).open();

    @Test
    void namesAreFoundQuickly() {
        assertThat(name(1).hashCode()).isEqualTo(name(KEYS).hashCode());
        long first = machine.appliedIndex() + 1;

        apply(key -> Command.of(session.acquire(name(key))), Outcome.Kind.GRANTED);
        assertThat(machine.holdCount()).isEqualTo(KEYS);
        apply(
                key ->
                        Command.of(
                                session.release(
                                        name(key),
                                        LogPosition.of(first + key / PER_ENTRY, key % PER_ENTRY)
                                                .value())),
                Outcome.Kind.RELEASED);
        assertThat(machine.holdCount()).isZero();
    }

    private static String name(int key) {
        StringBuilder name = new StringBuilder();
        for (int bit = 0; bit < 17; bit++) {
            name.append((key >> bit & 1) == 0 ? "Aa" : "BB");
        }
        return name.toString();
    }

    @Test
    void ownersAreFoundQuickly() {
        assertThat(Long.hashCode(twice(1))).isEqualTo(Long.hashCode(twice(KEYS)));
        machine.apply(
                machine.appliedIndex() + 1,
                new Entry(0, List.of(Command.of(session.acquire("a", -1)))));

        apply(key -> Command.of(session.acquire("a", twice(key))), Outcome.Kind.QUEUED);
        assertThat(machine.waiterCount()).isEqualTo(KEYS);
        apply(key -> Command.of(session.cancel(key + 2L)), Outcome.Kind.CANCELLED);
        assertThat(machine.waiterCount()).isZero();
    }

    @Test
    void secretsAreFoundQuickly() {
        IntFunction<Command> opening =
                key -> TestLog.opening(new SessionSecret(twice(key), 0), TestLog.TTL_MILLIS);

        apply(opening, Outcome.Kind.SESSION_OPENED);
        apply(opening, Outcome.Kind.SESSION_OPENED);
        assertThat(machine.sessionCount()).isEqualTo(KEYS + 1);
    }

    /** Both halves of such a number are the same, so that its hash code is 0. */
    private static long twice(int key) {
        return (long) key << 32 | key;
    }

    private void apply(IntFunction<Command> command, Outcome.Kind expected) {
        for (int from = 0; from < KEYS; from += PER_ENTRY) {
            session.acknowledge();
            List<Command> commands = new ArrayList<>();
            for (int key = from; key < from + PER_ENTRY; key++) {
                commands.add(command.apply(key));
            }
            assertThat(machine.apply(machine.appliedIndex() + 1, new Entry(0, commands)).outcomes())
                    .allMatch(outcome -> outcome.kind() == expected);
            assertThat(cpuTime().minus(cpuTimeAtStart)).isLessThan(MAX_CPU_TIME);
        }
    }

    private static Duration cpuTime() {
        return Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }
}
