package io.raftlock.client.guard;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The timeouts of the database and its driver during one guarded transaction. For use by one thread
 * at a time.
 */
final class SessionLimits {
    /** How long MySQL and MariaDB let a transaction without a time limit stay idle. */
    static final Duration IDLE_LIMIT = Duration.ofSeconds(60);

    /**
     * How much longer than a limit the next one waits, so that the more telling error comes first.
     */
    static final Duration MARGIN = Duration.ofSeconds(5);

    private static final int UNCHANGED = -1;
    private static final int FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT = 17;

    /** In MariaDB, these override {@code wait_timeout} unless they are 0. */
    private static final List<String> MARIADB_IDLE_TIMEOUTS =
            List.of(
                    "idle_transaction_timeout",
                    "idle_readonly_transaction_timeout",
                    "idle_write_transaction_timeout");

    /** A session variable of MySQL, and the expression for its new value. */
    private record Variable(String name, String value) {
        static Variable atMost(String name, int seconds) {
            return new Variable(name, "LEAST(@@SESSION." + name + ", " + seconds + ")");
        }

        /** Saves the old value on the server, which spares a round trip. */
        String set() {
            return "@raft_lock_%1$s = @@SESSION.%1$s, @@SESSION.%1$s = CAST(%2$s AS UNSIGNED)"
                    .formatted(name, value);
        }

        String restore() {
            return "@@SESSION.%1$s = @raft_lock_%1$s, @raft_lock_%1$s = NULL".formatted(name);
        }
    }

    private final Connection connection;
    private final Product product;
    private int networkTimeoutMillis = UNCHANGED;
    private List<Variable> changedVariables = List.of();
    private Runnable restoreDriver = () -> {};

    SessionLimits(Connection connection, Product product) {
        this.connection = connection;
        this.product = product;
    }

    /**
     * Limits idleness and waits for rows to the time.
     *
     * @return the transaction's id, if the database has told it on the way
     */
    @Nullable String limit(Duration time) throws SQLException {
        limitResponses(time);
        if (product == Product.POSTGRESQL) {
            return Sql.query(
                    connection,
                    TransactionMark.POSTGRESQL_ID + postgreSqlLimits(Sql.timeoutMillis(time)));
        }
        if (product.isMySqlFamily()) {
            int seconds = Sql.timeoutSeconds(time);
            List<Variable> variables = new ArrayList<>();
            variables.add(new Variable("wait_timeout", String.valueOf(seconds)));
            variables.add(new Variable("net_write_timeout", String.valueOf(seconds)));
            variables.add(Variable.atMost("innodb_lock_wait_timeout", seconds));
            idleTransactionTimeouts().forEach(name -> variables.add(new Variable(name, "0")));
            change(variables);
        }
        return null;
    }

    /**
     * These settings end with the transaction. A holder that freezes while it receives a large
     * result is not idle, so TCP has to give up on it.
     */
    private String postgreSqlLimits(int millis) throws SQLException {
        String limits =
                """
                , set_config('idle_in_transaction_session_timeout', '%1$s', true)
                , CASE WHEN current_setting('statement_timeout')::interval NOT BETWEEN '1 ms' AND '%1$s ms'
                    THEN set_config('statement_timeout', '%1$s', true) END""";
        if (connection.getMetaData().getDatabaseMajorVersion() >= 12) {
            limits += ", set_config('tcp_user_timeout', '%1$s', true)";
        }
        return limits.formatted(millis);
    }

    /** Has MySQL or MariaDB wait for this client no longer than {@link #IDLE_LIMIT}. */
    void limitIdleTime() throws SQLException {
        int seconds = Sql.timeoutSeconds(IDLE_LIMIT);
        change(
                Stream.concat(
                                Stream.of("wait_timeout", "net_read_timeout", "net_write_timeout"),
                                idleTransactionTimeouts())
                        .map(name -> Variable.atMost(name, seconds))
                        .toList());
    }

    private Stream<String> idleTransactionTimeouts() {
        return product == Product.MARIADB ? MARIADB_IDLE_TIMEOUTS.stream() : Stream.empty();
    }

    private void change(List<Variable> variables) throws SQLException {
        // Or earlier limits would be taken for the connection's own settings.
        restoreVariables();
        set(variables.stream().map(Variable::set));
        changedVariables = variables;
        restoreDriver = Drivers.keepWriteTimeout(connection);
    }

    private void set(Stream<String> assignments) throws SQLException {
        Sql.execute(connection, assignments.collect(Collectors.joining(", ", "SET ", "")));
    }

    /**
     * Has PostgreSQL end the transaction after the time, unless {@link #endBatch} comes first.
     * Between two statements of a batch, it is neither idle nor in a statement, so no other timeout
     * runs. This one cannot stay on, because the holder may extend its hold.
     *
     * @return false if the database cannot, or has a limit of its own
     */
    boolean limitBatch(Duration time) throws SQLException {
        if (product != Product.POSTGRESQL
                || connection.getMetaData().getDatabaseMajorVersion()
                        < FIRST_POSTGRESQL_WITH_TRANSACTION_TIMEOUT) {
            return false;
        }
        String query =
                "SELECT set_config('transaction_timeout', '%s', true) WHERE current_setting('transaction_timeout') = '0'"
                        .formatted(Sql.timeoutMillis(time));
        return Sql.query(connection, query) != null;
    }

    void endBatch() throws SQLException {
        Sql.execute(connection, "SET LOCAL transaction_timeout = 0");
    }

    /** Has the driver give up on a silent database soon after the time, without a round trip. */
    void limitResponses(Duration time) throws SQLException {
        int millis = Sql.timeoutMillis(time) + (int) MARGIN.toMillis();
        try {
            int current = connection.getNetworkTimeout();
            if (current == 0 || current > millis) {
                connection.setNetworkTimeout(Runnable::run, millis);
                if (networkTimeoutMillis == UNCHANGED) {
                    networkTimeoutMillis = current;
                }
            }
        } catch (SQLFeatureNotSupportedException unsupported) {
            // The database's own limits still apply.
        }
    }

    /** Undoes {@link #limitResponses}. */
    void restoreResponses() throws SQLException {
        if (networkTimeoutMillis != UNCHANGED) {
            connection.setNetworkTimeout(Runnable::run, networkTimeoutMillis);
            networkTimeoutMillis = UNCHANGED;
        }
    }

    private void restoreVariables() throws SQLException {
        if (!changedVariables.isEmpty()) {
            List<Variable> variables = changedVariables;
            changedVariables = List.of();
            restoreDriver.run();
            set(variables.stream().map(Variable::restore));
        }
    }

    /** Undoes whatever would outlive the transaction. */
    void restore() throws SQLException {
        restoreVariables();
        restoreResponses();
    }
}
