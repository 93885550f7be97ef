package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.NoSuchRowException;
import io.raftlock.client.guard.TableGuard;

import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcOperations;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Calls guards with the name and token of the {@link Locked} method that is running on this thread,
 * on the connection of the current transaction. If locked methods are nested, the innermost one is
 * used.
 *
 * <p>All methods throw {@link io.raftlock.client.guard.StaleTokenException} if a later holder has
 * passed the guard, {@link io.raftlock.client.LockLostException} if the lock is known to be lost,
 * and {@link IllegalStateException} outside of a locked method, or under a read lock or a permit.
 * They throw {@link CannotAcquireLockException} if the database reports a conflict with another
 * transaction, or a lock timeout: retry the transaction.
 *
 * <p>From the first call on, the transaction ends as soon as the lock is lost. Unless the method
 * has a {@code maxHold}, MySQL and MariaDB also end it once it has been {@linkplain
 * TableGuard#endFrozenTransactions idle for 60 seconds}.
 *
 * <p>If the transaction uses MyBatis, all methods first send its queued batches and clear its local
 * caches, so that the next query of a mapper goes to the database. Those that raise a fence then
 * bring the JPA entities that are older than the lock up to date.
 */
public final class LockedGuards {
    private static final String POSTGRESQL_LOCK_TIMEOUT = "55P03";
    private static final String GENERAL_ERROR = "HY000";
    private static final int MYSQL_LOCK_TIMEOUT = 1205;

    private LockedGuards() {}

    /**
     * Calls {@link ColumnGuard#raiseFenceOrThrow}. Call this before the first read of the row.
     *
     * @throws NoSuchRowException if no row has the key
     */
    public static void raiseFenceOrThrow(JdbcOperations jdbc, ColumnGuard guard, Object key) {
        FencingToken token = exclusiveLock().token();
        raise(
                jdbc,
                guard.endsFrozenTransactions(),
                connection -> {
                    guard.raiseFenceOrThrow(connection, token, key);
                    return true;
                });
    }

    /**
     * Calls {@link ColumnGuard#raiseFence}, for a row that may be missing. Call this before the
     * first read of the row.
     *
     * @return false if there is no such row, in which case nothing is protected
     */
    public static boolean raiseFence(JdbcOperations jdbc, ColumnGuard guard, Object key) {
        FencingToken token = exclusiveLock().token();
        return raise(
                jdbc,
                guard.endsFrozenTransactions(),
                connection -> guard.raiseFence(connection, token, key));
    }

    /**
     * Calls {@link ColumnGuard#updateOrThrow}.
     *
     * @throws NoSuchRowException if no row has the key
     */
    public static void updateOrThrow(
            JdbcOperations jdbc,
            ColumnGuard guard,
            Object key,
            String assignments,
            @Nullable Object... values) {
        FencingToken token = exclusiveLock().token();
        execute(
                jdbc,
                guard.endsFrozenTransactions(),
                connection -> {
                    guard.updateOrThrow(connection, token, key, assignments, values);
                    return true;
                });
    }

    /**
     * Calls {@link ColumnGuard#update}, for a row that may be missing.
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
                jdbc,
                guard.endsFrozenTransactions(),
                connection -> guard.update(connection, token, key, assignments, values));
    }

    /**
     * Checks the lock, or each lock of a set, with the guard. Call this first in the transaction.
     *
     * @throws CannotAcquireLockException if the transaction's snapshot lacks an earlier holder's
     *     commit
     */
    public static void check(JdbcOperations jdbc, TableGuard guard) {
        HeldLock lock = exclusiveLock();
        FencingToken token = lock.token();
        raise(
                jdbc,
                guard.endsFrozenTransactions(),
                connection -> {
                    FencingToken unused = guard.check(connection, lock.names(), token);
                    return true;
                });
    }

    private static boolean raise(
            JdbcOperations jdbc,
            boolean endsFrozenTransactions,
            ConnectionCallback<Boolean> guard) {
        boolean hasPassed = execute(jdbc, endsFrozenTransactions, guard);
        LockedCall.fenceRaised();
        return hasPassed;
    }

    private static boolean execute(
            JdbcOperations jdbc,
            boolean endsFrozenTransactions,
            ConnectionCallback<Boolean> guard) {
        Hold hold = Hold.innermost();
        MyBatisSessions.flushBatches();
        MyBatisSessions.clearCaches();
        try {
            long start = System.nanoTime();
            Boolean hasPassed =
                    jdbc.execute(
                            (Connection connection) ->
                                    TransactionConnections.guard(
                                            connection, hold, endsFrozenTransactions, guard));
            hold.waitedForFence(Duration.ofNanos(System.nanoTime() - start));
            return Boolean.TRUE.equals(hasPassed);
        } catch (UncategorizedSQLException failure) {
            SQLException cause = failure.getSQLException();
            if (cause != null && isLockConflict(cause)) {
                throw new CannotAcquireLockException(cause.getMessage(), cause);
            }
            throw failure;
        }
    }

    /** Recognizes the conflicts that Spring's default translation leaves uncategorized. */
    private static boolean isLockConflict(SQLException failure) {
        return POSTGRESQL_LOCK_TIMEOUT.equals(failure.getSQLState())
                || (GENERAL_ERROR.equals(failure.getSQLState())
                        && failure.getErrorCode() == MYSQL_LOCK_TIMEOUT);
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
