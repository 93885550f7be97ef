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
 * The current holds of the locks that a query selects, as of one log position.
 *
 * @param isComplete false if the limit on holders was reached, so that some may be missing
 */
record CurrentHolds(long position, long clockMillis, List<HoldRecord> holds, boolean isComplete) {
    private static final int MAX_HOLDERS = 1_000;

    /**
     * The maximum number of locks read for one token. Locks share a token if they form a lock set
     * or were granted together.
     */
    private static final int MAX_LOCKS = 32;

    /**
     * Reads the holds of the query's lock, or of the locks that are held with the query's token.
     */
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
