package io.raftlock.chaos.ledger;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rules for who can hold a lock at the same time, which change when a semaphore is resized, a
 * latch opens, or either is deleted. Independent of the state machine.
 */
public final class Sharing {
    /** In place of a number of permits: the one that claims declare counts. */
    static final int AS_DECLARED = 0;

    private record At(String lock, long position) {}

    /** Permits of the semaphores that were resized, by the position of each change. */
    private final Map<String, NavigableMap<Long, Integer>> permits = new HashMap<>();

    /** What remains of the count of each latch. */
    private final Map<String, Integer> remaining = new HashMap<>();

    /** Whether each latch is open, by the positions at which it opened or was deleted. */
    private final Map<String, NavigableMap<Long, Boolean>> open = new HashMap<>();

    /** Positions at which latches were first deleted. They may come back with another count. */
    private final Map<String, Long> deleted = new HashMap<>();

    /** Numbers of permits under which a command granted waiters before it set another. */
    private final Map<At, Integer> earlier = new HashMap<>();

    /** Sets the permits of a semaphore from a position on. */
    void resize(LockName semaphore, int number, long position) {
        permits.computeIfAbsent(semaphore.value(), any -> new TreeMap<>()).put(position, number);
    }

    /** Notes that grants at this position may have been made before its resize. */
    void grantedUnder(LockName semaphore, int number, long position) {
        earlier.merge(new At(semaphore.value(), position), number, Math::max);
    }

    /** Counts a latch down, and returns what remains of its count. Reading it stores nothing. */
    int countDown(Request.CountDown down, long position) {
        String latch = down.name().value();
        int before = remaining.getOrDefault(latch, down.count());
        int left = Math.max(0, before - down.by());
        if (left < before) {
            remaining.put(latch, left);
            if (left == 0) {
                open.computeIfAbsent(latch, any -> new TreeMap<>()).put(position, true);
            }
        }
        return left;
    }

    /** Closes a latch and forgets its count. */
    void deleteLatch(LockName latch, long position) {
        remaining.remove(latch.value());
        open.computeIfAbsent(latch.value(), any -> new TreeMap<>()).put(position, false);
        deleted.putIfAbsent(latch.value(), position);
    }

    /** Returns the positions at which others may fit than before, though no hold has ended. */
    public Set<Long> changes(String lock) {
        Set<Long> changes = new TreeSet<>(permits.getOrDefault(lock, new TreeMap<>()).keySet());
        changes.addAll(open.getOrDefault(lock, new TreeMap<>()).keySet());
        return changes;
    }

    /** Returns the number of permits in force for a claim after the command at a position. */
    int limit(Claim claim, long position) {
        int resized = resized(claim.name().value(), position);
        return resized == AS_DECLARED ? claim.lock().mode().limit() : resized;
    }

    private int resized(String lock, long position) {
        Map.Entry<Long, Integer> last =
                permits.getOrDefault(lock, new TreeMap<>()).floorEntry(position);
        return last == null ? AS_DECLARED : last.getValue();
    }

    /**
     * Whether a claim can get the lock at a position beside others that have it. They may have more
     * than a semaphore's permits, if these have become fewer.
     */
    public boolean fits(Claim next, Collection<Claim> others, long position) {
        int before = earlier.getOrDefault(new At(next.name().value(), position), 0);
        return fits(next, others, position, Math.max(before, limit(next, position)));
    }

    /** Whether a claim fits beside others when the command at a position has been applied. */
    public boolean fitsAfter(Claim next, Collection<Claim> others, long position) {
        return fits(next, others, position, limit(next, position));
    }

    private boolean fits(Claim next, Collection<Claim> others, long position, int limit) {
        LockMode mode = next.lock().mode();
        String name = next.name().value();
        boolean mayDeclareOtherwise =
                resized(name, position) != AS_DECLARED
                        || deleted.getOrDefault(name, Long.MAX_VALUE) <= position;
        return others.stream()
                        .map(other -> other.lock().mode())
                        .allMatch(
                                other ->
                                        other.kind() == mode.kind()
                                                && (other.limit() == mode.limit()
                                                        || mayDeclareOtherwise))
                && switch (mode.kind()) {
                    case MUTEX -> others.isEmpty();
                    case READ_WRITE ->
                            others.stream()
                                    .allMatch(
                                            other -> isSameOwner(next, other) || read(next, other));
                    case SEMAPHORE -> permits(others) + mode.permits() <= limit;
                    case LATCH -> isOpen(name, position);
                };
    }

    private boolean isOpen(String latch, long position) {
        Map.Entry<Long, Boolean> last =
                open.getOrDefault(latch, new TreeMap<>()).floorEntry(position);
        return last != null && last.getValue();
    }

    /** Whether two claims have the same owner, such as a thread that reads and writes. */
    public static boolean isSameOwner(Claim one, Claim other) {
        return one.session().equals(other.session()) && one.lock().owner() == other.lock().owner();
    }

    private static boolean read(Claim one, Claim other) {
        return one.lock().mode().equals(LockMode.READ) && other.lock().mode().equals(LockMode.READ);
    }

    private static int permits(Collection<Claim> claims) {
        return claims.stream().mapToInt(claim -> claim.lock().mode().permits()).sum();
    }
}
