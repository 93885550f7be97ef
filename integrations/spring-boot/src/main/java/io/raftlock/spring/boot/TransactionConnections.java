package io.raftlock.spring.boot;

import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.support.TransactionSynchronizationManager;

import java.sql.Connection;
import java.sql.SQLException;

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

    /** Runs a guard, which returns whether it has found its row, within the time limit. */
    static boolean guard(Connection connection, Hold hold, ConnectionCallback<Boolean> guard)
            throws SQLException {
        OpenTransaction transaction = OpenTransaction.active();
        if (transaction == null) {
            return Boolean.TRUE.equals(guard.doInConnection(connection));
        }
        // A JdbcTemplate makes a new proxy for each call.
        Connection target = DataSourceUtils.getTargetConnection(connection);
        transaction.limit(target);
        boolean hasPassed = Boolean.TRUE.equals(guard.doInConnection(connection));
        if (hasPassed) {
            transaction.passedGuard(target, hold);
        }
        return hasPassed;
    }
}
