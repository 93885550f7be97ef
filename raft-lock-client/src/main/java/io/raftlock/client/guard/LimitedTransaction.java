package io.raftlock.client.guard;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Keeps a holder's transaction within a time limit, and tells it from a later transaction on the
 * same connection. This is for frameworks that begin and commit transactions themselves;
 * applications call {@link TableGuard#run}. For use by one thread at a time.
 *
 * <p>With auto-commit off, call {@link #limit} once before the first guard if the hold has a time
 * limit, {@link #mark} after that guard, {@link #verify} just before the commit, and {@link #close}
 * after the commit or rollback, before the connection returns to its pool. Databases other than
 * PostgreSQL, MySQL, MariaDB and H2 are neither limited nor verified, and H2 cannot end an idle
 * transaction.
 */
public final class LimitedTransaction implements AutoCloseable {
    /**
     * How much longer than the limit the driver waits, so that the database's error comes first.
     */
    private static final Duration RESPONSE_MARGIN = Duration.ofSeconds(5);

    private static final int UNCHANGED = -1;
    private static final int MYSQL_NO_SUCH_SAVEPOINT = 1305;
    private static final String POSTGRESQL_ID = "SELECT txid_current()";

    /** Null while the transaction has changed nothing. */
    static final String H2_ID = "SELECT TRANSACTION_ID()";

    /**
     * A session variable of MySQL.
     *
     * @param value an expression, in which {@code %1$s} is the old value and {@code %2$d} the limit
     *     in seconds
     */
    private record Variable(String name, String value) {
        /** Saves the old value on the server, which spares a round trip. */
        String set(int seconds) {
            String variable = "@@SESSION." + name;
            return "@raft_lock_%s = %s, %s = CAST(%s AS UNSIGNED)"
                    .formatted(name, variable, variable, value.formatted(variable, seconds));
        }

        String restore() {
            return "@@SESSION.%1$s = @raft_lock_%1$s, @raft_lock_%1$s = NULL".formatted(name);
        }
    }

    private final Connection connection;
    private final Product product;
    private int networkTimeoutMillis = UNCHANGED;
    private boolean hasSetVariables;
    private boolean hasSavepoint;
    private @Nullable String id;

    /** Prepares for a transaction on the connection, and changes nothing yet. */
    public LimitedTransaction(Connection connection) throws SQLException {
        this.connection = connection;
        this.product = Product.of(connection);
    }

    /**
     * Has the database end the connection's transaction if it stays idle for the time limit, and
     * any statement that waits for a row for that long. Stricter limits on statements stay in
     * force. MySQL and MariaDB round the limit up to whole seconds.
     *
     * @param time the time limit of the hold
     */
    public void limit(Duration time) throws SQLException {
        limitResponses(time);
        if (product == Product.POSTGRESQL) {
            id = Sql.query(connection, POSTGRESQL_ID + postgreSqlLimits(Sql.timeoutMillis(time)));
        } else if (product.isMySqlFamily()) {
            int seconds = Sql.timeoutSeconds(time);
            set(variables().map(variable -> variable.set(seconds)));
            hasSetVariables = true;
        }
    }

    /**
     * Returns whether a holder that has waited this long for its fence should extend its hold by
     * the whole time limit. Otherwise one frozen holder could make its successor fail too.
     */
    public static boolean isWorthRestart(Duration wait, Duration timeLimit) {
        return wait.multipliedBy(10).compareTo(timeLimit) > 0;
    }

    /** Has the driver give up on a silent database, without a round trip. */
    void limitResponses(Duration time) throws SQLException {
        int millis = Sql.timeoutMillis(time) + (int) RESPONSE_MARGIN.toMillis();
        try {
            int preset = connection.getNetworkTimeout();
            if (preset == 0 || preset > millis) {
                connection.setNetworkTimeout(Runnable::run, millis);
                networkTimeoutMillis = preset;
            }
        } catch (SQLFeatureNotSupportedException unsupported) {
            // The database's own limits still apply.
        }
    }

    /**
     * These settings end with the transaction. A holder that freezes while it receives a large
     * result is not idle, so TCP has to give up on it.
     */
    private String postgreSqlLimits(int millis) throws SQLException {
        String limits =
                """
                , set_config('idle_in_transaction_session_timeout', '%1$d', true)
                , CASE WHEN current_setting('statement_timeout')::interval NOT BETWEEN '1 ms' AND '%1$d ms'
                    THEN set_config('statement_timeout', '%1$d', true) END""";
        if (connection.getMetaData().getDatabaseMajorVersion() >= 12) {
            limits += ", set_config('tcp_user_timeout', '%1$d', true)";
        }
        return limits.formatted(millis);
    }

    /** In MariaDB, the three timeouts for idle transactions would override {@code wait_timeout}. */
    private Stream<Variable> variables() {
        Stream<Variable> common =
                Stream.of(
                        new Variable("wait_timeout", "%2$d"),
                        new Variable("net_write_timeout", "%2$d"),
                        new Variable("innodb_lock_wait_timeout", "LEAST(%1$s, %2$d)"));
        if (product == Product.MYSQL) {
            return common;
        }
        return Stream.concat(
                common,
                Stream.of("", "readonly_", "write_")
                        .map(kind -> new Variable("idle_" + kind + "transaction_timeout", "0")));
    }

    private void set(Stream<String> assignments) throws SQLException {
        Sql.execute(connection, assignments.collect(Collectors.joining(", ", "SET ", "")));
    }

    /** Records which transaction has raised the fence. Further calls do nothing. */
    public void mark() throws SQLException {
        if (product.isMySqlFamily() && !hasSavepoint) {
            // MySQL shows no transaction id, but a savepoint ends with its transaction.
            Sql.execute(connection, "SAVEPOINT raft_lock_mark");
            hasSavepoint = true;
        } else if (id == null) {
            id = currentId();
        }
    }

    private @Nullable String currentId() throws SQLException {
        return switch (product) {
            case POSTGRESQL -> Sql.query(connection, POSTGRESQL_ID);
            case H2 -> Sql.query(connection, H2_ID);
            case MYSQL, MARIADB, SQL_SERVER, SQLITE, OTHER -> null;
        };
    }

    /**
     * Checks that the marked transaction is still open, so that a commit will store its work. Call
     * it once.
     *
     * @throws IllegalStateException if that transaction has ended
     * @throws SQLException if an earlier error has aborted it, or the database has disconnected
     */
    public void verify() throws SQLException {
        if (hasSavepoint) {
            try {
                Sql.execute(connection, "RELEASE SAVEPOINT raft_lock_mark");
            } catch (SQLException failure) {
                if (failure.getErrorCode() == MYSQL_NO_SUCH_SAVEPOINT) {
                    throw ended(failure);
                }
                throw failure;
            }
        } else if (id != null && !id.equals(currentId())) {
            throw ended(null);
        }
    }

    private static IllegalStateException ended(@Nullable SQLException cause) {
        return new IllegalStateException(
                "the guarded transaction ended before its work did, so part of the work may have been committed: do not send COMMIT, ROLLBACK or DDL in it, and do not ignore SQL errors",
                cause);
    }

    /**
     * Restores the connection's settings. If that fails, aborts the connection, so that nobody else
     * gets it with these limits.
     */
    @Override
    public void close() throws SQLException {
        if (connection.isClosed()) {
            return;
        }
        try {
            if (hasSetVariables) {
                hasSetVariables = false;
                set(variables().map(Variable::restore));
            }
            if (networkTimeoutMillis != UNCHANGED) {
                connection.setNetworkTimeout(Runnable::run, networkTimeoutMillis);
                networkTimeoutMillis = UNCHANGED;
            }
        } catch (SQLException | RuntimeException failure) {
            Sql.abort(connection, failure);
            throw failure;
        }
    }
}
