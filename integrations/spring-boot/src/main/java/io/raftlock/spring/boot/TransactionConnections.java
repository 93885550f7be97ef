package io.raftlock.spring.boot;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.LimitedTransaction;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

/** The JDBC connections of the current transaction. Loaded only if spring-jdbc is present. */
final class TransactionConnections {
    static final String HOLDER = "org.springframework.jdbc.datasource.ConnectionHolder";

    private TransactionConnections() {}

    /** Applies the time limits of this thread's holds to all of them. */
    static void limit(OpenTransaction transaction) {
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values().toArray()) {
            if (resource instanceof ConnectionHolder holder
                    && holder.getConnectionHandle() != null) {
                try {
                    transaction.limit(DataSourceUtils.getTargetConnection(holder.getConnection()));
                } catch (SQLException failure) {
                    throw new DataAccessResourceFailureException(
                            "could not apply the maxHold of a @Locked method to its transaction",
                            failure);
                }
            }
        }
    }

    /** Runs a guard, which returns whether it has found its row, within the hold's limits. */
    static boolean guard(
            Connection connection,
            Hold hold,
            boolean endsFrozenTransactions,
            ConnectionCallback<Boolean> guard)
            throws SQLException {
        OpenTransaction open = OpenTransaction.active();
        if (open == null || connection.getAutoCommit()) {
            return Boolean.TRUE.equals(guard.doInConnection(connection));
        }
        FencingToken token = LockedToken.current();
        // A JdbcTemplate makes a new proxy for each call.
        LimitedTransaction transaction =
                open.beforeGuard(DataSourceUtils.getTargetConnection(connection), hold);
        transaction.abortOnLoss(token);
        if (endsFrozenTransactions) {
            transaction.limitIdleTime(token);
        }
        boolean hasPassed =
                transaction.awaitFence(
                        same -> Boolean.TRUE.equals(guard.doInConnection(connection)));
        if (hasPassed) {
            open.passedGuard(transaction, hold);
        }
        return hasPassed;
    }

    /** Returns whether the manager keeps the connection until the transaction's last callback. */
    @SuppressWarnings("ReferenceEquality") // a pool's proxies may equal their targets
    static boolean isKeptAfterCommit(PlatformTransactionManager manager, Connection connection) {
        DataSource source = null;
        if (manager instanceof DataSourceTransactionManager jdbc) {
            source = jdbc.getDataSource();
        } else if (LockedInterceptor.HAS_JPA && PersistenceContexts.HAS_HIBERNATE) {
            source = HibernateSessions.sourceOfKeptConnection(manager);
        }
        return source != null
                && TransactionSynchronizationManager.getResource(source)
                        instanceof ConnectionHolder holder
                && DataSourceUtils.getTargetConnection(holder.getConnection()) == connection;
    }

    /** Sends the changes that the manager would send with its commit. */
    static void flush(PlatformTransactionManager manager) {
        if (LockedInterceptor.HAS_JPA && PersistenceContexts.HAS_HIBERNATE) {
            HibernateSessions.flushAsCommitWould(manager);
        }
    }
}
