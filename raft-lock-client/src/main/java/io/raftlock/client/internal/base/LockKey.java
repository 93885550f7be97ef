package io.raftlock.client.internal.base;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies a lock that a thread can hold, by its name and mode. The read lock and the write lock
 * of a name have different keys, so that a thread can hold both.
 *
 * @param others the remaining names of a lock set (several locks acquired together), or empty for a
 *     single lock
 */
public record LockKey(LockName name, LockMode mode, List<LockName> others) {
    public LockKey(LockName name, LockMode mode) {
        this(name, mode, List.of());
    }

    /**
     * Returns the key of a lock set, which does not depend on the order of the names.
     *
     * @throws IllegalArgumentException if there are no names, or too many
     */
    public static LockKey ofSet(List<LockName> names) {
        List<LockName> sortedNames =
                names.stream().distinct().sorted(Comparator.comparing(LockName::value)).toList();
        if (sortedNames.isEmpty() || sortedNames.size() > ProtocolLimits.MAX_LOCKS_IN_SET) {
            throw new IllegalArgumentException(
                    "a lock set must have from 1 to %s locks, not %s"
                            .formatted(ProtocolLimits.MAX_LOCKS_IN_SET, sortedNames.size()));
        }
        return new LockKey(
                sortedNames.get(0), LockMode.MUTEX, sortedNames.subList(1, sortedNames.size()));
    }

    /** Whether this is a mutex and not a lock set. */
    public boolean isSingleMutex() {
        return mode.equals(LockMode.MUTEX) && others.isEmpty();
    }

    /** Whether this key identifies a lock set. */
    public boolean isSet() {
        return !others.isEmpty();
    }

    /** Returns the key of the other half of a read-write lock, or this key for any other kind. */
    public LockKey counterpart() {
        if (mode.kind() != LockMode.Kind.READ_WRITE) {
            return this;
        }
        return new LockKey(name, mode.equals(LockMode.READ) ? LockMode.WRITE : LockMode.READ);
    }

    public List<LockName> names() {
        return Stream.concat(Stream.of(name), others.stream()).toList();
    }

    /** Joins the names with commas, for display. */
    public static String labelOf(LockName name, List<LockName> others) {
        return others.isEmpty()
                ? name.value()
                : Stream.concat(Stream.of(name), others.stream())
                        .map(LockName::value)
                        .collect(Collectors.joining(", "));
    }

    /** Returns the label that is used in messages to users. */
    @Override
    public String toString() {
        return labelOf(name, others);
    }
}
