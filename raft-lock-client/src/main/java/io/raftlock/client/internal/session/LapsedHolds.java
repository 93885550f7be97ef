package io.raftlock.client.internal.session;

import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.request.AcquireCall;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Holds whose time is over by this client's clock, and that the cluster may still have: its clock
 * ends them later, and stands still while there is no leader. Owned by the loop.
 */
final class LapsedHolds {
    /** By the numbers of their acquires, the oldest loss first. */
    private final Map<Long, Hold> byNumber = new LinkedHashMap<>();

    private final Map<Long, List<Hold>> byOwner = new HashMap<>();

    void add(Hold hold) {
        byNumber.put(hold.number(), hold);
        byOwner.computeIfAbsent(hold.owner(), owner -> new ArrayList<>(1)).add(hold);
    }

    /** The cluster no longer has the hold, or is asked to release it. */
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

    /** Returns those that the call's owner had of the locks that it asks for. */
    List<Hold> blocking(AcquireCall call) {
        List<Hold> holds = byOwner.isEmpty() ? null : byOwner.get(call.owner());
        return holds == null
                ? List.of()
                : holds.stream().filter(hold -> call.overlaps(hold.owner(), hold.names())).toList();
    }

    /** Returns the numbers of the oldest ones. */
    List<Long> numbers(int most) {
        return byNumber.keySet().stream().limit(most).toList();
    }
}
