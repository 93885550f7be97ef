package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.stream.Stream;

/** Guards find the tables and columns that they are given, however a database stores names. */
class GuardNamesIT {
    private static final FencingToken EARLIER = new FencingToken(10);
    private static final FencingToken LATER = new FencingToken(20);

    /** A database, and how it quotes and stores the name {@code user}. */
    record Naming(Opener opener, char quote, boolean isUpperCase) {
        Connection open() throws SQLException {
            Connection connection = opener.open();
            connection.setAutoCommit(true);
            return connection;
        }

        String quoted(String name) {
            return quote + (isUpperCase ? name.toUpperCase(Locale.ROOT) : name) + quote;
        }
    }

    interface Opener {
        Connection open() throws SQLException;
    }

    static Stream<Named<Naming>> databases() {
        return Stream.of(
                h2("", true),
                h2(";DATABASE_TO_LOWER=TRUE", false),
                h2(";DATABASE_TO_UPPER=FALSE", false),
                h2(";DATABASE_TO_UPPER=FALSE;CASE_INSENSITIVE_IDENTIFIERS=TRUE", false),
                h2(";MODE=MySQL;DATABASE_TO_LOWER=TRUE", false),
                h2(";MODE=PostgreSQL;DATABASE_TO_LOWER=TRUE", false),
                server(Database.POSTGRESQL, '"'),
                server(Database.MARIADB, '`'));
    }

    private static Named<Naming> h2(String options, boolean isUpperCase) {
        String url = "jdbc:h2:mem:" + options;
        return Named.of(url, new Naming(() -> DriverManager.getConnection(url), '"', isUpperCase));
    }

    private static Named<Naming> server(Database database, char quote) {
        return Named.of(
                database.name(),
                new Naming(
                        () -> database.connect(Connection.TRANSACTION_READ_COMMITTED),
                        quote,
                        false));
    }

    @ParameterizedTest
    @MethodSource("databases")
    void keywordsNameTablesAndColumns(Naming naming) throws SQLException {
        String table = naming.quoted("order");
        try (Connection connection = naming.open()) {
            execute(
                    connection,
                    "DROP TABLE IF EXISTS " + table,
                    "CREATE TABLE %s (%s VARCHAR(64) PRIMARY KEY, v INT, %s BIGINT)"
                            .formatted(table, naming.quoted("user"), naming.quoted("limit")),
                    "INSERT INTO %s VALUES ('alice', 0, 0), ('bob', 0, 0)".formatted(table));
            assertGuardsOneRow(
                    connection, new ColumnGuard("order", "user", "limit"), "alice", table);

            execute(connection, "DROP TABLE " + table);
            TableGuard guard = new TableGuard("order");
            guard.createTable(connection);
            assertGuardsTransactions(connection, guard, table);
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void aKeyColumnNamedUserIsNotTheCurrentUser(Naming naming) throws SQLException {
        try (Connection connection = naming.open()) {
            String me = query(connection, "SELECT CURRENT_USER");
            execute(
                    connection,
                    "DROP TABLE IF EXISTS prefs",
                    "CREATE TABLE prefs (%s VARCHAR(64) PRIMARY KEY, v INT, fence BIGINT)"
                            .formatted(naming.quoted("user")),
                    "INSERT INTO prefs VALUES ('alice', 0, 0), ('%s', 0, 0)".formatted(me));
            assertGuardsOneRow(connection, new ColumnGuard("prefs", "user", "fence"), me, "prefs");
        }
    }

    @ParameterizedTest
    @MethodSource("databases")
    void namesInMixedCaseMeanWhatTheyMeanWithoutQuotes(Naming naming) throws SQLException {
        try (Connection connection = naming.open()) {
            execute(
                    connection,
                    "CREATE SCHEMA IF NOT EXISTS Billing",
                    "DROP TABLE IF EXISTS Billing.LineItem",
                    "DROP TABLE IF EXISTS Billing.LockTokens",
                    "CREATE TABLE Billing.LineItem (ItemId INT PRIMARY KEY, v INT, HighFence BIGINT)",
                    "INSERT INTO Billing.LineItem VALUES (1, 0, 0), (2, 0, 0)");
            assertGuardsOneRow(
                    connection,
                    new ColumnGuard("Billing.LineItem", "ItemId", "HighFence"),
                    1,
                    "Billing.LineItem");

            TableGuard guard = new TableGuard("Billing.LockTokens");
            guard.createTable(connection);
            assertGuardsTransactions(connection, guard, "Billing.LockTokens");
        }
    }

    @Test
    void theRowIdOfH2MayBeTheKey() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:h2:mem:")) {
            execute(
                    connection,
                    "CREATE TABLE note (v INT, fence BIGINT)",
                    "INSERT INTO note VALUES (0, 0), (0, 0)");
            assertGuardsOneRow(connection, new ColumnGuard("note", "_rowid_", "fence"), 1, "note");
        }
    }

    private static void assertGuardsOneRow(
            Connection connection, ColumnGuard guard, Object key, String table)
            throws SQLException {
        assertThat(guard.raiseFence(connection, LATER, key)).isTrue();
        assertThat(guard.update(connection, LATER, key, "v = ?", 1)).isTrue();
        assertThatThrownBy(() -> guard.update(connection, EARLIER, key, "v = ?", 2))
                .isInstanceOf(StaleTokenException.class);
        assertThat(query(connection, "SELECT SUM(v) FROM " + table)).isEqualTo("1");
    }

    private static void assertGuardsTransactions(
            Connection connection, TableGuard guard, String table) throws SQLException {
        connection.setAutoCommit(false);
        guard.check(connection, "a", LATER);
        assertThatThrownBy(() -> guard.check(connection, "a", EARLIER))
                .isInstanceOf(StaleTokenException.class);
        assertThat(query(connection, "SELECT token FROM " + table)).isEqualTo("20");
    }

    private static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }
}
