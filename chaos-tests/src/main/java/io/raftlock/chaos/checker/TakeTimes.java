package io.raftlock.chaos.checker;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.chaos.history.Operation;
import io.raftlock.chaos.ledger.LoggedHold;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Bounds the times at which clients gave cached locks to their callers. A caller in a local queue
 * gets the lock long after its call began, but not before the previous user releases it.
 */
final class TakeTimes {
    /** When each use began its release, by lock and token. */
    private final Map<String, NavigableMap<Long, Long>> releases = new HashMap<>();

    TakeTimes(Evidence evidence) {
        for (Operation call : evidence.history().operations()) {
            if (call.action() == Action.CACHED_RELEASE) {
                releasesOf(call.lock()).put(call.token(), call.invokedNanos());
            }
        }
    }

    /** Returns the earliest time at which a take can have got its token from that hold. */
    long earliestNanos(Operation take, LoggedHold held) {
        Map.Entry<Long, Long> previous = releasesOf(take.lock()).lowerEntry(take.token());
        return previous == null || previous.getKey() < held.token()
                ? take.invokedNanos()
                : Math.max(take.invokedNanos(), previous.getValue());
    }

    private NavigableMap<Long, Long> releasesOf(String lock) {
        return releases.computeIfAbsent(lock, any -> new TreeMap<>());
    }
}
