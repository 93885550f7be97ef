package io.raftlock.examples;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.Connection;
import java.sql.Driver;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;

/** Databases that guards work with. Those that are servers are given by environment variables. */
enum Database {
    H2(new org.h2.Driver(), "", "jdbc:h2:mem:guards;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000"),
    POSTGRESQL(new org.postgresql.Driver(), "RAFT_LOCK_POSTGRESQL", ""),
    MARIADB(new org.mariadb.jdbc.Driver(), "RAFT_LOCK_MARIADB", ""),

    /** Through MySQL's driver, which reports errors and cancels statements in its own way. */
    MARIADB_CONNECTOR_J(mySqlDriver(), "RAFT_LOCK_MARIADB", ""),

    /** Where a row that an update leaves as it was does not count. */
    MARIADB_AFFECTED_ROWS(
            new org.mariadb.jdbc.Driver(), "RAFT_LOCK_MARIADB", "&useAffectedRows=true"),

    /** As newer versions are by default. */
    MARIADB_SNAPSHOT_ISOLATION(
            new org.mariadb.jdbc.Driver(),
            "RAFT_LOCK_MARIADB",
            "&sessionVariables=innodb_snapshot_isolation=1");

    private final Driver driver;
    private final String variable;
    private final String option;

    Database(Driver driver, String variable, String option) {
        this.driver = driver;
        this.variable = variable;
        this.option = option;
    }

    /** Returns the URL, and skips the test if the database is a server that nobody has started. */
    String url() {
        if (variable.isEmpty()) {
            return option;
        }
        String url = System.getenv(variable);
        assumeTrue(
                url != null,
                "%s is not set: it has the JDBC URL of a server, as .ci/run starts one"
                        .formatted(variable));
        return (this == MARIADB_CONNECTOR_J ? url.replace("jdbc:mariadb:", "jdbc:mysql:") : url)
                + option;
    }

    private static Driver mySqlDriver() {
        try {
            return new com.mysql.cj.jdbc.Driver();
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Opens a connection with the default settings. */
    Connection connect() throws SQLException {
        return driver.connect(url(), new Properties());
    }

    static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    static long number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    /** As {@link #number}, for a condition that cannot throw. */
    static long count(Connection connection, String query) {
        try {
            return number(connection, query);
        } catch (SQLException failure) {
            throw new IllegalStateException(failure);
        }
    }

    /** Opens a connection to PostgreSQL 17 or later, and skips the test if there is none. */
    static Connection connectToNewPostgreSql() throws SQLException {
        String url = System.getenv("RAFT_LOCK_NEW_POSTGRESQL");
        assumeTrue(
                url != null,
                "RAFT_LOCK_NEW_POSTGRESQL is not set to the URL of PostgreSQL 17 or later");
        return POSTGRESQL.driver.connect(url, new Properties());
    }

    /** Opens a connection that is not in auto-commit mode. */
    Connection connect(int isolation) throws SQLException {
        Connection connection = connect();
        connection.setTransactionIsolation(isolation);
        connection.setAutoCommit(false);
        return connection;
    }

    /**
     * Whether the transaction failed only because of another one, so that it may succeed if it is
     * repeated.
     */
    boolean isSerializationFailure(SQLException e) {
        return "40001".equals(e.getSQLState());
    }
}
