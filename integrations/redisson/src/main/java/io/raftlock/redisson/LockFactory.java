package io.raftlock.redisson;

import io.raftlock.protocol.RedisKeys;

import org.redisson.RedissonObject;
import org.redisson.api.RLock;
import org.redisson.api.RReadWriteLock;
import org.redisson.api.RedissonClient;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Creates the locks that take the place of Redisson's.
 *
 * @param database the Redis database, which is part of each name
 * @param stage {@link LockStage#BOTH} or {@link LockStage#NEW}
 */
record LockFactory(LockSession session, int database, LockStage stage) {
    private static final Set<String> SUPPORTED =
            Set.of("getLock", "getFairLock", "getSpinLock", "getFencedLock", "getReadWriteLock");

    /** Throws unless the lock that this method of Redisson returns can be replaced. */
    void requireSupported(Method method) {
        String type = method.getReturnType().getSimpleName();
        if (!type.endsWith("Lock")) {
            throw new UnsupportedOperationException(
                    "%s is not supported on raft-lock: take the lock from the RedissonClient, and use its async methods"
                            .formatted(type));
        }
        if (!SUPPORTED.contains(method.getName())) {
            throw new UnsupportedOperationException(
                    "this form of %s is not supported on raft-lock: use getLock, and getMultiLock(RLock...) for several"
                            .formatted(method.getName()));
        }
        if (type.equals("RFencedLock") && stage == LockStage.BOTH) {
            throw new UnsupportedOperationException(
                    "a fenced lock cannot be in the stage BOTH, because tokens of Redis and raft-lock are not comparable: stop its holders, reset the stored fences, and start them in NEW or OLD");
        }
    }

    /** Returns the replacement for one of Redisson's locks, which has been created but not used. */
    Object replace(Object onRedis, Class<?> type) {
        // The raw name is the key, after any NameMapper.
        byte[] key = ((RedissonObject) onRedis).getRawName().getBytes(StandardCharsets.UTF_8);
        String name =
                RedisKeys.lockNameOf(database, new String(key, StandardCharsets.ISO_8859_1))
                        .value();
        if (!(onRedis instanceof RReadWriteLock pair)) {
            return lock(List.of(new SingleLock(session, name, Mode.MUTEX)), (RLock) onRedis, type);
        }
        return new RReadWriteLock() {
            @Override
            public RLock readLock() {
                return lock(
                        List.of(new SingleLock(session, name, Mode.READ)),
                        pair.readLock(),
                        RLock.class);
            }

            @Override
            public RLock writeLock() {
                return lock(
                        List.of(new SingleLock(session, name, Mode.WRITE)),
                        pair.writeLock(),
                        RLock.class);
            }
        };
    }

    RLock multiLock(RedissonClient redis, RLock... locks) {
        List<LockCalls> given = Stream.of(locks).map(LockFactory::callsOf).toList();
        List<SingleLock> members =
                given.stream()
                        .flatMap(calls -> calls.lock().members().stream())
                        .sorted(Comparator.comparing(member -> member.name))
                        .toList();
        RLock[] originals = given.stream().map(LockCalls::original).toArray(RLock[]::new);
        return lock(members, redis.getMultiLock(originals), RLock.class);
    }

    private static LockCalls callsOf(RLock lock) {
        LockCalls calls = LockCalls.of(lock);
        if (calls != null) {
            return calls;
        }
        throw new IllegalArgumentException(
                "a member of this multi-lock would stay on Redis: get it from the wrapped client");
    }

    private RLock lock(List<SingleLock> members, RLock original, Class<?> type) {
        LockChain chain = new LockChain(members, stage == LockStage.BOTH ? original : null);
        LockCalls calls = new LockCalls(chain, original);
        return (RLock) Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls);
    }
}
