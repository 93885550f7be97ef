package io.raftlock.server.lock;

import java.util.function.Consumer;

/** A state with many of something, and the commands and reads that are measured beside it. */
enum Crowd {
    HELD_MUTEXES,
    CACHED_MUTEXES,
    PROXIES,
    WAITERS_OF_A_MUTEX,
    READERS,
    WAITING_READERS,
    READERS_BESIDE_A_LARGE_SESSION,
    SEMAPHORE,
    WAITERS_OF_A_LATCH,
    DEFERRED_GRANTS,
    DEADLOCK_BESIDE_READERS,
    DEADLOCK_BESIDE_BLOCKED_HOLDERS,
    SEARCHES_THROUGH_CROWDS,
    WAITING_SETS,
    LOCKS_THAT_SETS_KEEP_FREE,
    SESSIONS,
    ENDING_SESSIONS,
    USERS,
    QUOTAS,
    LATCHES,
    RESIZED_SEMAPHORES,
    RESERVATIONS,
    KEYS,
    STATE_OF_FORMAT_5;

    WorkMeter measure(int size) {
        Consumer<WorkMeter> scenario =
                switch (this) {
                    case HELD_MUTEXES -> LockCrowds::heldMutexes;
                    case CACHED_MUTEXES -> LockCrowds::cachedMutexes;
                    case PROXIES -> LockCrowds::proxies;
                    case WAITERS_OF_A_MUTEX -> LockCrowds::waitersOfAMutex;
                    case READERS -> LockCrowds::readers;
                    case WAITING_READERS -> LockCrowds::waitingReaders;
                    case READERS_BESIDE_A_LARGE_SESSION -> LockCrowds::readersBesideALargeSession;
                    case SEMAPHORE -> LockCrowds::semaphore;
                    case WAITERS_OF_A_LATCH -> LockCrowds::waitersOfALatch;
                    case DEFERRED_GRANTS -> LockCrowds::deferredGrants;
                    case DEADLOCK_BESIDE_READERS -> SearchCrowds::deadlockBesideReaders;
                    case DEADLOCK_BESIDE_BLOCKED_HOLDERS ->
                            SearchCrowds::deadlockBesideBlockedHolders;
                    case SEARCHES_THROUGH_CROWDS -> SearchCrowds::searchesThroughCrowds;
                    case WAITING_SETS -> SearchCrowds::waitingSets;
                    case LOCKS_THAT_SETS_KEEP_FREE -> SearchCrowds::locksThatSetsKeepFree;
                    case SESSIONS -> TableCrowds::sessions;
                    case ENDING_SESSIONS -> TableCrowds::endingSessions;
                    case USERS -> TableCrowds::users;
                    case QUOTAS -> TableCrowds::quotas;
                    case LATCHES -> TableCrowds::latches;
                    case RESIZED_SEMAPHORES -> TableCrowds::resizedSemaphores;
                    case RESERVATIONS -> TableCrowds::reservations;
                    case KEYS -> TableCrowds::keys;
                    case STATE_OF_FORMAT_5 -> TableCrowds::stateOfFormat5;
                };
        WorkMeter meter = new WorkMeter(size);
        scenario.accept(meter);
        return meter;
    }
}
