package io.raftlock.server.history;

import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.LeaderLog;

import java.util.List;
import java.util.function.Predicate;

/**
 * The holds that have not ended, of the locks that a query names, at one position of the log.
 *
 * @param isComplete false if a lock has more holders than were looked at
 */
record CurrentHolds(long position, long clockMillis, List<HoldRecord> holds, boolean isComplete) {
    private static final int MAX_HOLDERS = 1_000;

    /** Several locks share a token if they are a set, or were granted together. */
    private static final int MAX_LOCKS = 32;

    /** Reads the holds of the query's lock, or of the locks that are held with its token. */
    static CurrentHolds read(LeaderLog log, HistoryQuery query, Predicate<String> isVisible) {
        if (!query.isPrefix()) {
            return read(log, List.of(new LockName(query.name())));
        }
        if (query.token() == 0) {
            return read(log, List.of());
        }
        Predicate<Grant> hasToken = hold -> query.matchesTokens(hold.token(), hold.lastToken());
        return read(
                log,
                log.read(LockStateMachine::snapshot).locks().stream()
                        .filter(lock -> lock.holds().stream().anyMatch(hasToken))
                        .map(LockRecord::name)
                        .filter(name -> isVisible.test(name.value()))
                        .limit(MAX_LOCKS)
                        .toList());
    }

    static CurrentHolds read(LeaderLog log, List<LockName> names) {
        return log.read(
                state -> {
                    List<HoldRecord> holds =
                            names.stream()
                                    .flatMap(
                                            name ->
                                                    state
                                                            .reports()
                                                            .holdsOf(name, MAX_HOLDERS)
                                                            .stream())
                                    .limit(MAX_HOLDERS)
                                    .toList();
                    return new CurrentHolds(
                            state.reports().position(),
                            state.clockMillis(),
                            holds,
                            holds.size() < MAX_HOLDERS);
                });
    }
}
