package io.raftlock.client.internal.session;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The <i>lapsed</i> holds: those that have expired by this client's clock but may still exist in
 * the cluster. The cluster ends them later, by its own clock, which stops while there is no leader.
 * Owned by the loop.
 */
final class LapsedHolds {
    /** Keyed by the acquire's request number, oldest loss first. */
    private final Map<Long, Hold> byNumber = new LinkedHashMap<>();

    private final Map<Long, List<Hold>> byOwner = new HashMap<>();

    void add(Hold hold) {
        byNumber.put(hold.number(), hold);
        byOwner.computeIfAbsent(hold.owner(), owner -> new ArrayList<>(1)).add(hold);
    }

    /** Forgets a hold that the cluster has ended or is being asked to release. */
    void remove(long number) {
        Hold hold = byNumber.isEmpty() ? null : byNumber.remove(number);
        if (hold != null) {
            byOwner.computeIfPresent(
                    hold.owner(),
                    (owner, holds) -> {
                        holds.remove(hold);
                        return holds.isEmpty() ? null : holds;
                    });
        }
    }

    /** Returns the lapsed holds of the call's owner on any of the requested locks. */
    List<Hold> conflictingWith(AcquireCall call) {
        List<Hold> holds = byOwner.isEmpty() ? null : byOwner.get(call.owner());
        return holds == null
                ? List.of()
                : holds.stream().filter(hold -> call.overlaps(hold.owner(), hold.names())).toList();
    }

    /** Returns the request numbers of the oldest lapsed holds. */
    List<Long> numbers(int max) {
        return byNumber.keySet().stream().limit(max).toList();
    }

    Collection<Hold> all() {
        return byNumber.values();
    }
}
