package io.raftlock.redisson;

import io.raftlock.client.LockException;

import org.jspecify.annotations.Nullable;
import org.redisson.RedissonFairLock;
import org.redisson.api.RFuture;
import org.redisson.api.RLock;
import org.redisson.client.RedisException;
import org.redisson.misc.CompletableFutureWrapper;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Implements {@link RLock} and its subtypes by the names of their methods, since those differ
 * between versions of Redisson. An async method runs the blocking one on a virtual thread.
 *
 * @param original the lock that Redisson returned
 */
record LockCalls(LockChain lock, RLock original) implements InvocationHandler {
    private static final Set<String> ACQUIRES =
            Set.of("lock", "lockInterruptibly", "tryLock", "lockAndGetToken", "tryLockAndGetToken");

    /** A method without "Async", and its arguments. */
    private record Call(String name, long owner, Wait waitTime, long leaseMillis) {
        /** Numbers before a unit are a try's wait and the lease. Any other is the owner. */
        static Call of(Method method, @Nullable Object[] arguments) {
            String name = method.getName().replace("Async", "");
            int unitAt = List.of(method.getParameterTypes()).indexOf(TimeUnit.class);
            boolean isTry = name.startsWith("try");
            Wait wait = isTry ? Wait.ofMillis(millisAt(0, arguments, unitAt)) : Wait.endless();
            long lease = millisAt(isTry ? 1 : 0, arguments, unitAt);
            long owner =
                    arguments.length > unitAt + 1 && arguments[unitAt + 1] instanceof Long id
                            ? id
                            : Thread.currentThread().threadId();
            return new Call(name, owner, wait, lease == 0 ? Hold.WATCHDOG : lease);
        }

        private static long millisAt(int at, @Nullable Object[] arguments, int unitAt) {
            if (at < unitAt && arguments[at] instanceof Long time && time > 0) {
                TimeUnit unit = (TimeUnit) Objects.requireNonNull(arguments[unitAt], "unit");
                return Math.clamp(unit.toMillis(time), 1, Hold.NO_LIMIT.toMillis());
            }
            return 0;
        }
    }

    static @Nullable LockCalls of(@Nullable Object lock) {
        return lock instanceof Proxy && Proxy.getInvocationHandler(lock) instanceof LockCalls calls
                ? calls
                : null;
    }

    @Override
    public @Nullable Object invoke(
            Object proxy, Method method, @Nullable Object @Nullable [] arguments) throws Exception {
        if (method.getDeclaringClass() == Object.class) {
            return arguments == null ? method.invoke(original) : equals(of(arguments[0]));
        }
        Call call = Call.of(method, arguments == null ? new Object[0] : arguments);
        if (method.getName().endsWith("Async")) {
            return runAsync(call);
        }
        boolean isInterruptible = method.getExceptionTypes().length > 0;
        if (isInterruptible && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return isInterruptible ? run(call) : runUninterruptibly(call);
    }

    private @Nullable Object runUninterruptibly(Call call) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return run(call);
                } catch (InterruptedException interrupted) {
                    wasInterrupted = true;
                }
            }
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private RFuture<@Nullable Object> runAsync(Call call) {
        CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        Thread thread =
                Thread.ofVirtual()
                        .name("async for thread-id " + call.owner)
                        .start(() -> complete(result, call));
        if (ACQUIRES.contains(call.name)) {
            result.whenComplete(
                    (_, _) -> {
                        if (!thread.equals(Thread.currentThread())) {
                            thread.interrupt();
                        }
                    });
        }
        return new CompletableFutureWrapper<>(result);
    }

    /** Releases a lock that was granted after its caller had cancelled the future. */
    private void complete(CompletableFuture<@Nullable Object> result, Call call) {
        try {
            Object value = run(call);
            boolean isRefused =
                    call.name.startsWith("try") && (value == null || value.equals(false));
            if (!result.complete(value) && ACQUIRES.contains(call.name) && !isRefused) {
                lock.release(call.owner);
            }
        } catch (InterruptedException | RuntimeException | Error failure) {
            result.completeExceptionally(failure);
        }
    }

    private @Nullable Object run(Call call) throws InterruptedException {
        try {
            if (ACQUIRES.contains(call.name)) {
                boolean isHeld = lock.acquire(call.owner, call.waitTime, call.leaseMillis);
                if (call.name.endsWith("Token")) {
                    return isHeld ? lock.single().token(call.owner) : null;
                }
                return call.name.startsWith("try") ? isHeld : null;
            }
            return switch (call.name) {
                case "unlock" -> unlock(call.owner);
                case "forceUnlock" -> lock.forceRelease();
                case "getToken" -> lock.single().token(call.owner);
                case "isLocked" -> lock.isLocked();
                case "isHeldByThread", "isHeldByCurrentThread" -> lock.holdCount(call.owner) > 0;
                case "getHoldCount" -> lock.holdCount(call.owner);
                case "remainTimeToLive" -> lock.timeToLiveMillis();
                case "getName" -> original.getName();
                default ->
                        throw new UnsupportedOperationException(
                                call.name
                                        + " is not supported on raft-lock: to change a lease, lock again with it");
            };
        } catch (LockException failure) {
            throw new RedisException(failure.getMessage(), failure);
        }
    }

    /** Redisson lets anybody unlock a fair lock that is free. */
    private @Nullable Void unlock(long owner) {
        try {
            lock.release(owner);
        } catch (IllegalMonitorStateException notHeld) {
            if (!(original instanceof RedissonFairLock) || lock.isLocked()) {
                throw notHeld;
            }
        }
        return null;
    }
}
