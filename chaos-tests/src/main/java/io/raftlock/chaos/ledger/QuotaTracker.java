package io.raftlock.chaos.ledger;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Quota;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Tracks the quotas of locks and waiters under prefixes during a replay, and counts their use
 * itself. It knows only claims for a single mutex, since no workload sets a quota on others.
 */
public final class QuotaTracker {

    /** What the state machine did with a request for a lock. */
    enum Decision {
        GRANTED,
        QUEUED,
        OVER_QUOTA
    }

    private final HoldTracker holds;
    private final Map<String, Integer> mostLocks = new HashMap<>();
    private final Map<String, Integer> mostWaiters = new HashMap<>();
    private final List<Quota> changes = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();
    private long decisions;
    private long refusals;

    QuotaTracker(HoldTracker holds) {
        this.holds = holds;
    }

    void set(Quota quota) {
        boolean isOfLocks = quota.resource() == Quota.Resource.LOCKS;
        if (quota.scope() != Quota.Scope.PREFIX
                || (!isOfLocks && quota.resource() != Quota.Resource.WAITERS)) {
            throw new IllegalArgumentException("no workload sets " + quota);
        }
        changes.add(quota);
        Map<String, Integer> most = isOfLocks ? mostLocks : mostWaiters;
        most.put(quota.name(), quota.most());
        most.remove(quota.name(), Quota.UNLIMITED);
    }

    /** Notes a decision before it is tracked, and after expired holds of the name have ended. */
    void decided(LockName name, Decision decision, long position) {
        boolean hasQuota =
                Stream.concat(mostLocks.keySet().stream(), mostWaiters.keySet().stream())
                        .anyMatch(name.value()::startsWith);
        boolean isRefused = decision == Decision.OVER_QUOTA;
        decisions += hasQuota ? 1 : 0;
        refusals += isRefused ? 1 : 0;
        if (isRefused != (hasQuota && exceedsQuota(name))) {
            problems.add(
                    "a request for %s was %s at %d, with quotas of locks %s and of waiters %s"
                            .formatted(name.value(), decision, position, mostLocks, mostWaiters));
        }
    }

    private boolean exceedsQuota(LockName name) {
        if (holds.oldestClaim(name) == null) {
            return isFull(mostLocks, name, this::locksUnder);
        }
        // If this request has ended an expired hold, the first waiter no longer waits.
        int granted = holds.open(name).isEmpty() ? 1 : 0;
        return isFull(mostWaiters, name, prefix -> waitersUnder(prefix) - granted);
    }

    private static boolean isFull(
            Map<String, Integer> most, LockName name, ToLongFunction<String> used) {
        return most.entrySet().stream()
                .filter(quota -> name.value().startsWith(quota.getKey()))
                .anyMatch(quota -> used.applyAsLong(quota.getKey()) >= quota.getValue());
    }

    private long locksUnder(String prefix) {
        return Stream.concat(holds.heldNames(), holds.awaitedNames())
                .filter(name -> name.startsWith(prefix))
                .distinct()
                .count();
    }

    private long waitersUnder(String prefix) {
        return holds.awaitedNames().filter(name -> name.startsWith(prefix)).count();
    }

    /** Returns the quotas that were set or removed, in the order of the log. */
    public List<Quota> changes() {
        return List.copyOf(changes);
    }

    /** Returns descriptions of the decisions that contradict the quotas. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** Returns how many requests were decided under a quota. */
    public long decisions() {
        return decisions;
    }

    /** Returns how many requests were refused for a quota. */
    public long refusals() {
        return refusals;
    }
}
