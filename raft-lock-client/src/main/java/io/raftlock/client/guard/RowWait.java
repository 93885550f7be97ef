package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.client.internal.hold.IssuedTokens;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTimeoutException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;

/**
 * Runs the statements that lock a fence's row on behalf of one holder. They wait for the row no
 * longer than the hold's time limit, and leave the connection's settings as they were.
 */
final class RowWait {
    /** PostgreSQL's lock timeout and cancelled statement. */
    private static final Set<String> POSTGRESQL_TIMEOUTS = Set.of("55P03", "57014");

    /** The error codes for a statement that has given up waiting. */
    private static final Set<Integer> MYSQL_TIMEOUTS = Set.of(1205, 1969);

    private static final int SQL_SERVER_LOCK_TIMEOUT = 1222;
    private static final int SQLITE_BUSY = 5;

    interface Execution<T> {
        T execute(PreparedStatement statement) throws SQLException;
    }

    private final Connection connection;
    private final FencingToken token;
    private final String resource;

    /** The longest wait of a hold without a time limit, or null to leave it to the database. */
    private @Nullable Duration maxWait;

    /** Why the holder cannot end the transaction in its way, if it has tried. */
    private @Nullable String obstacle;

    /**
     * Prepares the waits for one row.
     *
     * @param resource the lock or the row, for messages
     */
    RowWait(Connection connection, FencingToken token, String resource) {
        this.connection = connection;
        this.token = token;
        this.resource = resource;
    }

    Connection connection() {
        return connection;
    }

    FencingToken token() {
        return token;
    }

    String resource() {
        return resource;
    }

    void setMaxWait(@Nullable Duration maxWait) {
        this.maxWait = maxWait;
    }

    void cannotEndTransaction(String reason) {
        obstacle = reason;
    }

    <T> T run(String sql, Execution<T> execution) throws SQLException {
        Product product = Product.of(connection);
        Duration left = IssuedTokens.timeLeft(token).orElse(maxWait);
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            if (left == null) {
                return execution.execute(statement);
            }
            // The query timeout of these two does not shorten a wait for a lock.
            return switch (product) {
                case H2 ->
                        within(
                                left,
                                "SELECT LOCK_TIMEOUT()",
                                "SET LOCK_TIMEOUT ",
                                statement,
                                execution);
                case SQLITE ->
                        within(
                                left,
                                "PRAGMA busy_timeout",
                                "PRAGMA busy_timeout = ",
                                statement,
                                execution);
                case POSTGRESQL, MYSQL, MARIADB, SQL_SERVER, OTHER -> {
                    lowerQueryTimeout(statement, Sql.timeoutSeconds(left));
                    yield execution.execute(statement);
                }
            };
        } catch (SQLException failure) {
            throw isTimeout(product, failure) ? explain(failure) : SqlErrors.standardize(failure);
        }
    }

    private static void lowerQueryTimeout(PreparedStatement statement, int seconds)
            throws SQLException {
        try {
            int preset = statement.getQueryTimeout();
            statement.setQueryTimeout(preset == 0 ? seconds : Math.min(preset, seconds));
        } catch (SQLFeatureNotSupportedException unsupported) {
            // The guard is still safe, and the database's own lock timeout applies.
        }
    }

    /** Lowers the session's lock timeout for one statement. */
    private <T> T within(
            Duration left,
            String getter,
            String setter,
            PreparedStatement statement,
            Execution<T> execution)
            throws SQLException {
        int presetMillis = Integer.parseInt(Objects.requireNonNull(Sql.query(connection, getter)));
        Sql.execute(connection, setter + Math.min(presetMillis, Sql.timeoutMillis(left)));
        try {
            return execution.execute(statement);
        } finally {
            Sql.execute(connection, setter + presetMillis);
        }
    }

    private static boolean isTimeout(Product product, SQLException failure) {
        return failure instanceof SQLTimeoutException
                || switch (product) {
                    case POSTGRESQL ->
                            POSTGRESQL_TIMEOUTS.contains(String.valueOf(failure.getSQLState()));
                    case MYSQL, MARIADB -> MYSQL_TIMEOUTS.contains(failure.getErrorCode());
                    case SQL_SERVER -> failure.getErrorCode() == SQL_SERVER_LOCK_TIMEOUT;
                    case SQLITE -> failure.getErrorCode() == SQLITE_BUSY;
                    case H2, OTHER -> false;
                };
    }

    /** Keeps the standard type and the codes, by which frameworks classify a failure. */
    private SQLException explain(SQLException failure) {
        String message =
                "timed out waiting for the fence of \"%s\": most likely an earlier holder of the lock is paused in an open transaction%s; retry, or end that transaction in the database"
                        .formatted(
                                resource,
                                obstacle == null
                                        ? ""
                                        : ", which this holder cannot end because " + obstacle);
        String state = failure.getSQLState();
        int code = failure.getErrorCode();
        if (failure instanceof SQLTimeoutException) {
            return new SQLTimeoutException(message, state, code, failure);
        }
        return failure instanceof SQLTransactionRollbackException
                ? new SQLTransactionRollbackException(message, state, code, failure)
                : new SQLException(message, state, code, failure);
    }
}
