package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.steps.Steps;

import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Records what commands and reads cost beside a crowd of one size. */
final class WorkMeter {
    /**
     * The work of one command or read.
     *
     * @param units what the work may be proportional to: as a rule, the changes that it made
     */
    record Cost(long steps, long units) {
        double perUnit() {
            return (double) steps / units;
        }
    }

    private final int size;
    private final Map<String, Cost> costs = new LinkedHashMap<>();
    private final Set<Command.Kind> kinds = EnumSet.noneOf(Command.Kind.class);
    private BulkLog log = new BulkLog(Snapshot.DISCARDS_FORMAT, Capacity.STANDARD);

    WorkMeter(int size) {
        this.size = size;
    }

    /** Returns how many the crowd has. */
    int size() {
        return size;
    }

    BulkLog log() {
        return log;
    }

    /** Goes on with an empty state that has this format and these bounds. */
    BulkLog startOver(int format, Capacity capacity) {
        log = new BulkLog(format, capacity);
        return log;
    }

    Map<String, Cost> costs() {
        return costs;
    }

    Set<Command.Kind> kinds() {
        return kinds;
    }

    /**
     * Applies a command whose work may grow only with what it changes.
     *
     * @param expected the kind of its outcome, or the code of its refusal
     */
    Applied apply(String what, Enum<?> expected, Command command) {
        Entry entry = log.entry(List.of(command));
        long entriesBefore = tableEntries();
        Applied[] result = new Applied[1];
        long steps = Steps.of(() -> result[0] = log.apply(entry));

        Applied applied = result[0];
        Outcome outcome = applied.outcomes().get(0);
        Enum<?> actual =
                outcome instanceof Outcome.Refused refused ? refused.code() : outcome.kind();
        assertThat(actual.name()).as(what).isEqualTo(expected.name());
        long changes =
                applied.notices().size()
                        + applied.heldMillis().size()
                        + Math.abs(tableEntries() - entriesBefore);
        add(what, new Cost(steps, Math.max(1, changes)));
        kinds.add(command.kind());
        return applied;
    }

    /** Applies a command that is granted, and returns its token. */
    long grant(String what, Command command) {
        return BulkLog.token(apply(what, Outcome.Kind.GRANTED, command).outcomes().get(0));
    }

    /** Applies a command that has to concern so many others. */
    void applyNotifying(String what, Enum<?> expected, int notices, Command command) {
        assertThat(apply(what, expected, command).notices().size()).as(what).isEqualTo(notices);
    }

    /** Measures a read, whose work must not grow. */
    void read(String what, Consumer<LockStateMachine> reader) {
        add(what, new Cost(Steps.of(() -> reader.accept(log.machine())), 1));
    }

    /** Makes an exception: what was measured under this name may look at the crowd once. */
    void allowOnePass(String what) {
        costs.put(what, new Cost(costs.get(what).steps(), size));
    }

    private void add(String what, Cost cost) {
        assertThat(costs.put(what, cost)).as("an earlier cost of %s", what).isNull();
    }

    private long tableEntries() {
        LockStateMachine machine = log.machine();
        return (long) machine.waiterCount()
                + machine.cachedCount()
                + Stream.of(StoredEntry.Kind.values())
                        .mapToLong(machine.inventory()::storedCount)
                        .sum();
    }
}
