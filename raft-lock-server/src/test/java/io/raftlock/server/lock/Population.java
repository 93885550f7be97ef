package io.raftlock.server.lock;

import static io.raftlock.server.lock.BulkLog.LEASE_MILLIS;
import static io.raftlock.server.lock.BulkLog.cached;
import static io.raftlock.server.lock.BulkLog.lease;
import static io.raftlock.server.lock.BulkLog.lock;
import static io.raftlock.server.lock.BulkLog.mutex;
import static io.raftlock.server.lock.BulkLog.set;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestIds;
import io.raftlock.protocol.SessionId;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.LongStream;

/** States that consist of many things of one kind. */
enum Population {
    MUTEXES,
    MUTEXES_WITH_LONG_NAMES,
    MUTEXES_WITH_METADATA,
    MUTEXES_WITH_WIDE_CHARACTERS,
    MUTEXES_PASSED_TO_WAITERS,
    LEASES,
    CACHED_MUTEXES,
    PROXIES,
    RECALLED_MUTEXES,
    FORCED_HOLDS_THAT_ENDED,
    READERS,
    READERS_WITH_LEASES,
    READERS_OF_A_LONG_NAME,
    SMALL_SHARED_LOCKS,
    WAITERS,
    UNTIMED_WAITERS_THAT_HOLD,
    WAITERS_THAT_USE_CACHED_LOCKS,
    WAITING_WRITERS,
    LATCH_WAITERS,
    QUEUES_OF_ONE_WAITER,
    QUEUES_OF_ONE_WRITER,
    HELD_PAIRS,
    HELD_SETS,
    WAITING_SETS,
    WAITING_SETS_WITH_LONG_NAMES,
    SETS_THAT_KEEP_LOCKS_FREE,
    RESERVATIONS,
    RESERVATIONS_TAKEN_UP,
    KEYS,
    KEYS_WITH_LONG_VALUES,
    CLOSED_LATCHES,
    OPEN_LATCHES,
    LATCHES_WITH_LONG_NAMES,
    LATCHES_OF_DISTINCT_CLIENTS,
    RESIZED_SEMAPHORES,
    SESSIONS,
    SESSIONS_OF_DISTINCT_CLIENTS,
    DISCARDED_ANSWERS,
    UNACKNOWLEDGED_ANSWERS;

    static final int SET_SIZE = 32;
    private static final String LONG = "n".repeat(490);

    /** Returns a log with so many of these things; for sets, with so many names in them. */
    BulkLog build(int format, int count) {
        BulkLog log = new BulkLog(format, Capacity.STANDARD);
        long lifetimeMillis = format < Snapshot.LIFETIMES_FORMAT ? 0 : LEASE_MILLIS;
        Runnable fill =
                switch (this) {
                    case MUTEXES -> () -> log.acquireAll(count, at -> mutex(name(at), at));
                    case MUTEXES_WITH_LONG_NAMES ->
                            () -> log.acquireAll(count, at -> mutex(LONG + at, at));
                    case MUTEXES_WITH_METADATA ->
                            () ->
                                    log.acquireAll(
                                            count, at -> described(name(at), "m".repeat(1_000)));
                    case MUTEXES_WITH_WIDE_CHARACTERS ->
                            () ->
                                    log.acquireAll(
                                            count, at -> described("€" + LONG + at, "€" + LONG));
                    case MUTEXES_PASSED_TO_WAITERS ->
                            () -> {
                                SessionId first = log.acquireAll(count, at -> mutex(LONG + at, at));
                                log.acquireAll(count, at -> mutex(LONG + at, at));
                                log.applyAll(count, at -> log.cancel(first, at + 1));
                            };
                    case LEASES ->
                            () -> log.acquireAll(count, at -> lease(name(at), at, LockMode.MUTEX));
                    case CACHED_MUTEXES -> () -> log.acquireAll(count, at -> cached(name(at), at));
                    case PROXIES ->
                            () -> {
                                for (SessionId session : log.openAll(2, at -> "client")) {
                                    log.applyAll(count / 2, at -> log.proxy(session, name(at), at));
                                }
                            };
                    case RECALLED_MUTEXES -> () -> forceRelease(log, count);
                    case FORCED_HOLDS_THAT_ENDED ->
                            () -> {
                                forceRelease(log, count);
                                expireHolds(log);
                            };
                    case READERS -> () -> log.acquireAll(count, at -> lock("a", at, LockMode.READ));
                    case READERS_WITH_LEASES ->
                            () -> log.acquireAll(count, at -> lease("a", at, LockMode.READ));
                    case READERS_OF_A_LONG_NAME ->
                            () -> log.acquireAll(count, at -> lock(LONG, at, LockMode.READ));
                    case SMALL_SHARED_LOCKS ->
                            () ->
                                    log.acquireAll(
                                            count,
                                            at -> lease(name(at), at, LockMode.semaphore(1, 2)));
                    case WAITERS -> () -> log.acquireAll(count, at -> mutex("a", at));
                    case UNTIMED_WAITERS_THAT_HOLD ->
                            () -> {
                                SessionId session =
                                        log.acquireAll(count, at -> mutex(name(at), at));
                                log.applyAll(
                                        count,
                                        at -> log.acquire(session, mutex("a", at).untimed()));
                            };
                    case WAITERS_THAT_USE_CACHED_LOCKS ->
                            () -> {
                                List<Long> inUse =
                                        LongStream.range(1_000_000, 1_000_008).boxed().toList();
                                log.acquireAll(
                                        count,
                                        at -> mutex("a", at).untimed().withCaching(false, inUse));
                            };
                    case WAITING_WRITERS ->
                            () ->
                                    log.acquireAll(
                                            count, at -> lock("a", at, LockMode.WRITE).untimed());
                    case LATCH_WAITERS ->
                            () -> log.acquireAll(count, at -> lock("a", at, LockMode.latch(1)));
                    case QUEUES_OF_ONE_WAITER ->
                            () -> acquireTwice(log, count, at -> mutex(name(at), at));
                    case QUEUES_OF_ONE_WRITER ->
                            () ->
                                    acquireTwice(
                                            log, count, at -> lock(name(at), at, LockMode.WRITE));
                    case HELD_PAIRS ->
                            () -> log.acquireAll(count / 2, at -> set(name(at) + "/", 2, at));
                    case HELD_SETS ->
                            () ->
                                    log.acquireAll(
                                            count / SET_SIZE,
                                            at -> set(name(at) + "/", SET_SIZE, at));
                    case WAITING_SETS ->
                            () -> log.acquireAll(count / SET_SIZE, at -> set("a", SET_SIZE, at));
                    case WAITING_SETS_WITH_LONG_NAMES ->
                            () -> log.acquireAll(count / SET_SIZE, at -> set(LONG, SET_SIZE, at));
                    case SETS_THAT_KEEP_LOCKS_FREE ->
                            () -> {
                                log.acquireAll(count / SET_SIZE, at -> mutex(name(at) + "/0", at));
                                acquireTwice(
                                        log,
                                        count / SET_SIZE,
                                        at -> set(name(at) + "/", SET_SIZE, at));
                            };
                    case RESERVATIONS -> () -> log.reserveAll(count, at -> mutex(name(at), at));
                    case KEYS -> () -> log.takeKeys(count, "value");
                    case KEYS_WITH_LONG_VALUES -> () -> log.takeKeys(count, LONG);
                    case RESERVATIONS_TAKEN_UP ->
                            () -> {
                                List<Long> tokens =
                                        log.reserveAll(count, at -> described(LONG + at, LONG));
                                SessionId session = log.open();
                                log.applyAll(
                                        count,
                                        at ->
                                                log.takeUp(
                                                        session,
                                                        mutex(LONG + at, at),
                                                        tokens.get(at)));
                            };
                    case CLOSED_LATCHES ->
                            () -> countDown(log, count, Population::name, 2, lifetimeMillis);
                    case OPEN_LATCHES ->
                            () -> countDown(log, count, Population::name, 1, lifetimeMillis);
                    case LATCHES_WITH_LONG_NAMES ->
                            () -> {
                                countDown(log, count, at -> LONG + at, 3, lifetimeMillis);
                                countDown(log, count, at -> LONG + at, 3, lifetimeMillis);
                            };
                    case LATCHES_OF_DISTINCT_CLIENTS ->
                            () -> {
                                List<SessionId> sessions = log.openAll(count, at -> "client-" + at);
                                log.applyAll(
                                        count,
                                        at ->
                                                log.countDown(
                                                        sessions.get(at),
                                                        name(at),
                                                        1,
                                                        lifetimeMillis));
                                log.applyAll(
                                        count,
                                        at ->
                                                log.countDown(
                                                        sessions.get(at),
                                                        name(at) + "/closed",
                                                        2,
                                                        lifetimeMillis));
                                log.closeAll();
                            };
                    case RESIZED_SEMAPHORES ->
                            () -> {
                                SessionId session = log.open();
                                log.applyAll(
                                        2 * count,
                                        at -> log.resize(session, name(at / 2), 5, lifetimeMillis));
                            };
                    case SESSIONS ->
                            () -> {
                                List<SessionId> sessions = log.openAll(count, at -> "client");
                                log.applyAll(
                                        count, at -> log.acquire(sessions.get(at), mutex("a", 1)));
                            };
                    case SESSIONS_OF_DISTINCT_CLIENTS ->
                            () -> log.openAll(count, at -> "client-" + at);
                    case DISCARDED_ANSWERS ->
                            () -> {
                                for (SessionId session : log.openAll(count / 100, at -> "client")) {
                                    log.applyAll(
                                            RequestIds.WINDOW / 10,
                                            at ->
                                                    Command.of(
                                                            new Request.CancelAcquire(
                                                                    session,
                                                                    (10L * at + 1)
                                                                            << RequestIds.SHIFT,
                                                                    0,
                                                                    0)));
                                    if (format >= Snapshot.DISCARDS_FORMAT) {
                                        log.apply(new Command.DiscardAnswers(session));
                                    }
                                }
                            };
                    case UNACKNOWLEDGED_ANSWERS ->
                            () -> {
                                List<SessionId> sessions = log.openAll(count / 500, at -> "client");
                                log.applyAll(
                                        count / 2,
                                        at ->
                                                Command.of(
                                                        new Request.CancelAcquire(
                                                                sessions.get(at % sessions.size()),
                                                                2L * at + 2,
                                                                0,
                                                                2L * at + 1)));
                            };
                };
        fill.run();
        return log;
    }

    /** Ends all holds that have a deadline, as the leader would. */
    static void expireHolds(BulkLog log) {
        log.advanceMillis(2 * LEASE_MILLIS);
        List<Command.ExpireHold> overdue =
                log.machine().overdueHolds(log.clockMillis(), Integer.MAX_VALUE);
        log.applyAll(overdue.size(), overdue::get);
    }

    private static String name(int at) {
        return "orders/" + at;
    }

    private static LockRequest described(String name, String metadata) {
        return new LockRequest(new LockName(name), 1, 0, metadata);
    }

    private static void acquireTwice(BulkLog log, int count, IntFunction<LockRequest> lock) {
        log.acquireAll(count, lock);
        log.acquireAll(count, lock);
    }

    private static void forceRelease(BulkLog log, int count) {
        List<SessionId> sessions = log.openAll(count / 100, at -> "client");
        log.applyAll(
                count, at -> log.acquire(sessions.get(at % sessions.size()), mutex(name(at), at)));
        log.applyAll(count, at -> new Command.ForceRelease(new LockName(name(at)), 0, 1_000, ""));
    }

    private static void countDown(
            BulkLog log, int count, IntFunction<String> name, int from, long lifetimeMillis) {
        SessionId session = log.open();
        log.applyAll(count, at -> log.countDown(session, name.apply(at), from, lifetimeMillis));
    }
}
