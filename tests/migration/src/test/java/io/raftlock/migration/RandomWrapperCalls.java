package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;

import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/**
 * A seeded sequence of calls on every kind of lock, by two owners in each of two clients. No result
 * depends on timing.
 */
final class RandomWrapperCalls {
    /** Between the short and the long lease, and too long for a renewal. */
    static final Duration WATCHDOG = Duration.ofMinutes(30);

    private static final long OTHER_OWNER = 1L << 40;
    private static final double TTL_STEP_MILLIS = 300_000;

    private enum Kind {
        /** Only locked with leases, so that all versions agree on its TTL. */
        LEASED,
        WATCHED,
        PLAIN,
        SPIN,
        FAIR,
        FENCED,
        READ,
        WRITE,
        MULTI
    }

    private enum Call {
        LOCK,
        TRY,
        TRY_WITH_WAIT,
        TRY_ASYNC,
        UNLOCK,
        UNLOCK_ASYNC,
        UNLOCK_ALL,
        FORCE,
        QUERY
    }

    private record Handle(RedissonClient client, Kind kind, long owner) {}

    private final String prefix;
    private final Random random;
    private final List<RedissonClient> clients;
    private final boolean hasFencedLocks;
    private final long thread = Thread.currentThread().threadId();

    /** Redisson keeps the last lease in the lock object. */
    private final Map<Handle, RLock> locks = new HashMap<>();

    RandomWrapperCalls(
            String prefix, long seed, List<RedissonClient> clients, boolean hasFencedLocks) {
        this.prefix = prefix;
        this.random = new Random(seed);
        this.clients = clients;
        this.hasFencedLocks = hasFencedLocks;
    }

    List<String> results(int count) throws InterruptedException {
        List<String> results = new ArrayList<>();
        for (int step = 0; step < count; step++) {
            int client = random.nextInt(clients.size());
            Kind kind = Kind.values()[random.nextInt(Kind.values().length)];
            Call call = Call.values()[random.nextInt(Call.values().length)];
            boolean isAsync = call == Call.TRY_ASYNC || call == Call.UNLOCK_ASYNC;
            Handle handle =
                    new Handle(
                            clients.get(client),
                            kind,
                            isAsync && random.nextBoolean() ? OTHER_OWNER : thread);
            long minutes = leaseMinutes(kind);
            Object result;
            try {
                result =
                        kind == Kind.MULTI
                                ? tryAll(handle.client, minutes)
                                : make(call, handle, minutes);
            } catch (IllegalMonitorStateException notHeld) {
                result = "not held";
            } catch (ExecutionException failure) {
                assertThat(failure).hasCauseInstanceOf(IllegalMonitorStateException.class);
                result = "not held";
            }
            results.add(
                    "%d: client %d, %s %s for %d min: %s; %s"
                            .formatted(
                                    step,
                                    client,
                                    kind,
                                    call,
                                    minutes,
                                    result,
                                    kind == Kind.MULTI ? "" : state(handle)));
        }
        return results;
    }

    private long leaseMinutes(Kind kind) {
        List<Integer> choices =
                switch (kind) {
                    case LEASED -> List.of(10, 20, 100);
                    case WATCHED -> List.of(-1);
                    // The leases of a writer add up.
                    case READ, WRITE -> List.of(-1, 3);
                    default -> List.of(-1, 10, 100);
                };
        return choices.get(random.nextInt(choices.size()));
    }

    private RLock lockOf(Handle handle) {
        RedissonClient client = handle.client;
        String name = prefix + handle.kind;
        return locks.computeIfAbsent(
                handle,
                _ ->
                        switch (handle.kind) {
                            case SPIN -> client.getSpinLock(name);
                            case FAIR -> client.getFairLock(name);
                            case FENCED ->
                                    hasFencedLocks
                                            ? client.getFencedLock(name)
                                            : client.getLock(name);
                            case READ -> client.getReadWriteLock(prefix).readLock();
                            case WRITE -> client.getReadWriteLock(prefix).writeLock();
                            default -> client.getLock(name);
                        });
    }

    private Object make(Call call, Handle handle, long minutes)
            throws InterruptedException, ExecutionException {
        RLock lock = lockOf(handle);
        long leaseMillis = minutes < 0 ? -1 : MINUTES.toMillis(minutes);
        boolean isPaired = handle.kind == Kind.READ || handle.kind == Kind.WRITE;
        if (isPaired
                && (call == Call.UNLOCK || call == Call.UNLOCK_ASYNC)
                && !isAnyHeld(handle, _ -> true)) {
            return "older versions let anybody unlock a free read-write lock";
        }
        return switch (call) {
            case LOCK ->
                    isAnyHeld(handle, other -> !other.equals(handle))
                            ? "may block"
                            : done(() -> lock.lock(leaseMillis, MILLISECONDS));
            case TRY -> minutes < 0 ? lock.tryLock() : lock.tryLock(0, minutes, MINUTES);
            case TRY_WITH_WAIT -> lock.tryLock(10, leaseMillis, MILLISECONDS);
            case TRY_ASYNC -> lock.tryLockAsync(0, leaseMillis, MILLISECONDS, handle.owner).get();
            case UNLOCK -> done(lock::unlock);
            case UNLOCK_ASYNC ->
                    lock.unlockAsync(handle.owner)
                            .thenApply(_ -> "done")
                            .toCompletableFuture()
                            .get();
            case UNLOCK_ALL -> done(() -> unlockAll(handle));
            case FORCE ->
                    isAnyHeld(handle, other -> !other.client.equals(handle.client))
                            ? "held by another client"
                            : lock.forceUnlock();
            case QUERY -> lock.isHeldByThread(OTHER_OWNER) + " " + lock.getHoldCountAsync().get();
        };
    }

    private void unlockAll(Handle handle) {
        for (long owner : List.of(thread, OTHER_OWNER)) {
            RLock lock = lockOf(new Handle(handle.client, handle.kind, owner));
            for (int left = 100; left > 0 && lock.isHeldByThread(owner); left--) {
                lock.unlockAsync(owner).toCompletableFuture().join();
            }
        }
    }

    private static String done(Runnable call) {
        call.run();
        return "done";
    }

    private boolean isAnyHeld(Handle handle, Predicate<Handle> filter) {
        boolean isPaired = handle.kind == Kind.READ || handle.kind == Kind.WRITE;
        for (Kind kind : isPaired ? List.of(Kind.READ, Kind.WRITE) : List.of(handle.kind)) {
            for (RedissonClient client : clients) {
                for (long owner : List.of(thread, OTHER_OWNER)) {
                    Handle other = new Handle(client, kind, owner);
                    if (filter.test(other) && lockOf(other).isHeldByThread(owner)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private Object tryAll(RedissonClient client, long minutes) throws InterruptedException {
        RLock plain = lockOf(new Handle(client, Kind.PLAIN, thread));
        RLock fair = lockOf(new Handle(client, Kind.FAIR, thread));
        RLock all = client.getMultiLock(plain, fair);
        if (!(minutes < 0 ? all.tryLock() : all.tryLock(-1, minutes, MINUTES))) {
            return false;
        }
        String counts = plain.getHoldCount() + " and " + fair.getHoldCount();
        all.unlock();
        return counts;
    }

    private String state(Handle handle) {
        RLock lock = lockOf(handle);
        long ttl = lock.remainTimeToLive();
        // In older versions, a read lock that its writer holds does not count as locked.
        boolean isLocked =
                lock.isLocked()
                        || (handle.kind == Kind.READ
                                && lockOf(new Handle(handle.client, Kind.WRITE, thread))
                                        .isLocked());
        boolean isExact = handle.kind == Kind.LEASED || handle.kind == Kind.WATCHED;
        return "locked %s, ttl %d, count %d"
                .formatted(
                        isLocked,
                        ttl < 0 ? ttl : isExact ? Math.round(ttl / TTL_STEP_MILLIS) : 1,
                        lock.getHoldCount());
    }
}
