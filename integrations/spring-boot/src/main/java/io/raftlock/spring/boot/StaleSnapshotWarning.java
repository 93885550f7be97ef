package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Warns of a table guard in a MySQL or MariaDB transaction that began before the lock was acquired.
 * Its snapshot may miss the previous holder's writes, which neither the guard nor the database
 * detects. Each locked method is checked once.
 */
final class StaleSnapshotWarning {
    private static final Logger LOG = LoggerFactory.getLogger(StaleSnapshotWarning.class);
    private static final Set<String> AFFECTED_PRODUCTS = Set.of("MySQL", "MariaDB");
    private static final Set<String> CHECKED_METHODS = ConcurrentHashMap.newKeySet();

    /** The innermost locked method on this thread, if it has joined its caller's transaction. */
    private static final ThreadLocal<@Nullable String> JOINED = new ThreadLocal<>();

    private StaleSnapshotWarning() {}

    /** Begins a call that is about to acquire its lock. */
    static LockedInterceptor.Scope enter(MethodInvocation invocation) {
        String outer = JOINED.get();
        JOINED.set(
                ReleaseAfterTransaction.joinsCurrentTransaction(invocation)
                        ? ClassUtils.getQualifiedMethodName(invocation.getMethod())
                        : null);
        return () -> JOINED.set(outer);
    }

    static void check(Connection connection) throws SQLException {
        String method = JOINED.get();
        if (method != null
                && AFFECTED_PRODUCTS.contains(connection.getMetaData().getDatabaseProductName())
                && CHECKED_METHODS.add(method)
                && connection.getTransactionIsolation() == Connection.TRANSACTION_REPEATABLE_READ) {
            LOG.warn(
                    "@Locked method {} uses a TableGuard in its caller's transaction, whose snapshot"
                            + " may predate the lock, so it may overwrite updates; begin the"
                            + " transaction in the locked method, or use READ COMMITTED",
                    method);
        }
    }
}
