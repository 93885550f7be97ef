package io.raftlock.chaos.ledger;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Notice;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The spare tokens and recalls that a replay has given. */
final class CachedHolds {
    /** Several locks can have the same range. */
    private record Range(String lock, long index) {}

    private record Hold(long session, long number) {}

    private final Map<Range, Grant> ranges = new HashMap<>();
    private final Map<Hold, Long> recalls = new HashMap<>();
    private final Set<LockName> locks = new HashSet<>();

    /** Notes what an entry has done, which the state has just applied. */
    void track(Entry entry, Applied applied, LockStateMachine state) {
        for (Command command : entry.commands()) {
            if (command.request() instanceof Request.Acquire acquire
                    && acquire.lock().terms().isCached()) {
                locks.add(acquire.lock().name());
            }
        }
        for (LockName lock : locks) {
            state.oldestHold(lock)
                    .filter(Grant::isCached)
                    .ifPresent(
                            hold ->
                                    ranges.putIfAbsent(
                                            range(lock.value(), hold.spare().first()), hold));
        }
        for (Notice notice : applied.notices()) {
            if (notice instanceof Notice.HoldRecalled recalled) {
                recalls.putIfAbsent(
                        new Hold(recalled.session().value(), recalled.recall().number()),
                        LogPosition.of(state.appliedIndex(), LogPosition.MAX_BATCH - 1).value());
            }
        }
    }

    private static Range range(String lock, long token) {
        return new Range(lock, token / LogPosition.MAX_BATCH);
    }

    boolean include(String lock) {
        return locks.contains(new LockName(lock));
    }

    /** Returns the token of the hold that got this one to spare, or else the same token. */
    long grantedToken(String lock, long token) {
        Grant hold = ranges.get(range(lock, token));
        return hold != null && token >= hold.spare().first() ? hold.token() : token;
    }

    Optional<Long> recalled(LoggedHold hold) {
        return Optional.ofNullable(recalls.get(new Hold(hold.session(), hold.number())));
    }
}
