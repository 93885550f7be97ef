package io.raftlock.bench.redis;

import io.raftlock.bench.redis.Finding.Kind;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Turns what the threads of one Redisson client did into findings. Any thread may call: the methods
 * are synchronized.
 */
final class LockLedger {
    /** Redisson's default {@code lockWatchdogTimeout}. */
    static final Duration LEASE = Duration.ofSeconds(30);

    static final Duration WAKE_UP_BOUND = Duration.ofSeconds(5);

    private static final int MAX_MESSAGE_CHARS = 160;

    private final List<Finding> findings = new ArrayList<>();

    /** For each lock, its holders and when their first leases began. */
    private final Map<String, Map<String, Long>> holders = new HashMap<>();

    private final Map<String, Long> releasedNanos = new HashMap<>();
    private final Map<String, Long> wokeNanos = new HashMap<>();
    private final Set<String> failedWaiters = new HashSet<>();
    private final Set<String> lostLocks = new HashSet<>();
    private final Set<String> surplusHolders = new HashSet<>();

    /**
     * Records a grant. While another holder's first lease lasts, it is an overlap. Later, that
     * holder's client may have let the lease run out, so it is only a lost lock.
     */
    synchronized void acquired(String lock, String holder, long sinceNanos) {
        Map<String, Long> current = holders.computeIfAbsent(lock, _ -> new HashMap<>());
        for (long otherSinceNanos : current.values()) {
            if (sinceNanos - otherSinceNanos < LEASE.toNanos()) {
                findings.add(new Finding(Kind.OVERLAP, holder + " got " + lock));
            }
        }
        current.put(holder, sinceNanos);
    }

    /** Must be called before the unlock is sent. */
    synchronized void releasing(String lock, String holder) {
        holders.computeIfAbsent(lock, _ -> new HashMap<>()).remove(holder);
    }

    /** Records that a watchdog lock is free, so that its waiter must wake up. */
    synchronized void released(String lock, long nowNanos) {
        releasedNanos.put(lock, nowNanos);
    }

    synchronized void waiterWoke(String lock, long nowNanos) {
        wokeNanos.put(lock, nowNanos);
    }

    synchronized void waiterThrew(String lock, Throwable failure) {
        failedWaiters.add(lock);
        findings.add(new Finding(Kind.WAITER_THREW, describe(failure)));
    }

    synchronized void callerThrew(String call, Throwable failure) {
        findings.add(new Finding(Kind.CALLER_THREW, call + ": " + describe(failure)));
    }

    /** Counts each caller once. */
    synchronized void surplusHold(String caller) {
        if (surplusHolders.add(caller)) {
            findings.add(new Finding(Kind.SURPLUS_HOLD, "still held after unlock()"));
        }
    }

    /** Counts each lock once. */
    synchronized void lost(String lock, String how) {
        if (lostLocks.add(lock)) {
            findings.add(new Finding(Kind.LOST, how));
        }
    }

    /** Returns all findings. Call it when the waiters have had their time to wake up. */
    synchronized List<Finding> findings() {
        List<Finding> all = new ArrayList<>(findings);
        releasedNanos.forEach(
                (lock, released) -> {
                    Long woke = wokeNanos.get(lock);
                    boolean inTime = woke != null && woke - released <= WAKE_UP_BOUND.toNanos();
                    if (!inTime && !failedWaiters.contains(lock)) {
                        all.add(new Finding(Kind.OVERSLEPT, "no lock within 5 s of the release"));
                    }
                });
        return all;
    }

    /** Adds the direct cause, because Redisson wraps many failures in one vague message. */
    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        return kindOf(failure) + (cause == null ? "" : ", caused by " + kindOf(cause));
    }

    /** Leaves out the ids, addresses and arguments that differ between equal failures. */
    private static String kindOf(Throwable failure) {
        String message =
                String.valueOf(failure.getMessage())
                        .replaceAll("\\s+", " ")
                        .replaceFirst("(?i)[.,]? (channel|node source|command|params): .*", "")
                        .replaceAll("\\p{XDigit}{8}[-\\p{XDigit}]*|\\d+", "N");
        return failure.getClass().getSimpleName()
                + ": "
                + message.substring(0, Math.min(message.length(), MAX_MESSAGE_CHARS));
    }
}
