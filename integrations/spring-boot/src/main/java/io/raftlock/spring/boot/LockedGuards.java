package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.TableGuard;

import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;

import java.util.Objects;

/**
 * Calls guards with the name and token of the {@link Locked} method that is running on this thread,
 * on the connection of the current transaction. If locked methods are nested, the innermost one is
 * used.
 *
 * <p>All methods throw {@link io.raftlock.client.guard.StaleTokenException} if a later holder has
 * passed the guard, {@link io.raftlock.client.LockLostException} if the lock is known to be lost,
 * and {@link IllegalStateException} outside of a locked method, or under a read lock or a permit.
 */
public final class LockedGuards {
    private LockedGuards() {}

    /**
     * Calls {@link ColumnGuard#raiseFence}. Call this before the first read of the row.
     *
     * @return false if there is no such row
     */
    public static boolean raiseFence(JdbcOperations jdbc, ColumnGuard guard, Object key) {
        FencingToken token = exclusiveLock().token();
        return execute(jdbc, connection -> guard.raiseFence(connection, token, key));
    }

    /**
     * Calls {@link ColumnGuard#update}.
     *
     * @return false if there is no such row
     */
    public static boolean update(
            JdbcOperations jdbc,
            ColumnGuard guard,
            Object key,
            String assignments,
            @Nullable Object... values) {
        FencingToken token = exclusiveLock().token();
        return execute(
                jdbc, connection -> guard.update(connection, token, key, assignments, values));
    }

    /**
     * Checks the lock, or each lock of a set, with the guard. Call this first in the transaction.
     */
    public static void check(JdbcOperations jdbc, TableGuard guard) {
        HeldLock lock = exclusiveLock();
        FencingToken token = lock.token();
        for (String name : lock.names()) {
            execute(jdbc, connection -> guard.check(connection, name, token));
        }
    }

    private static <T> T execute(JdbcOperations jdbc, ConnectionCallback<T> action) {
        MyBatisSessions.flushBatches();
        MyBatisSessions.clearCaches();
        return Objects.requireNonNull(jdbc.execute(action));
    }

    private static HeldLock exclusiveLock() {
        HeldLock lock = LockedToken.currentLock();
        if (!lock.isExclusive()) {
            throw new IllegalStateException(
                    "a guard cannot protect writes under \"%s\", which has several holders at once; use an exclusive lock or a write lock"
                            .formatted(lock.name()));
        }
        return lock;
    }
}
