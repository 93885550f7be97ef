package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.NoSuchRowException;
import io.raftlock.client.guard.StaleTokenException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;

/** A {@link ColumnGuard} finds exactly one row, however real databases store its key. */
class GuardKeysIT {
    private static final FencingToken EARLIER = new FencingToken(10);
    private static final FencingToken LATER = new FencingToken(20);
    private static final UUID ID = UUID.fromString("f81d4fae-7dec-41d0-a765-00a0c91e6bf6");
    private static final UUID OTHER = UUID.fromString("f81d4fae-7dec-41d0-a765-00a0c91e6bf7");

    private final ColumnGuard guard = new ColumnGuard("keyed", "id", "fence");

    /** The drivers whose names begin with M all connect to MariaDB. */
    enum Driver {
        H2,
        POSTGRESQL,
        MARIADB,
        MARIADB_AFFECTED_ROWS,
        MYSQL,
        MYSQL_SERVER_PREPARED;

        Connection connect() throws SQLException {
            Connection connection =
                    switch (this) {
                        case H2, POSTGRESQL, MARIADB, MARIADB_AFFECTED_ROWS ->
                                Database.valueOf(name())
                                        .connect(Connection.TRANSACTION_READ_COMMITTED);
                        case MYSQL -> connectorJ("");
                        case MYSQL_SERVER_PREPARED ->
                                connectorJ("&useServerPrepStmts=true&useAffectedRows=true");
                    };
            connection.setAutoCommit(true);
            return connection;
        }

        private static Connection connectorJ(String options) throws SQLException {
            String url = Database.MARIADB.url().replace("jdbc:mariadb:", "jdbc:mysql:");
            return new com.mysql.cj.jdbc.Driver().connect(url + options, new Properties());
        }

        boolean isMySql() {
            return this != H2 && this != POSTGRESQL;
        }

        String bytesType() {
            return this == POSTGRESQL ? "BYTEA" : "BINARY(16)";
        }

        String bytes(UUID id) {
            return (this == POSTGRESQL ? "'\\x%s'" : "X'%s'").formatted(digits(id));
        }
    }

    /** A column type, the SQL literals of two rows, and the key that must select the first. */
    record Stored(String type, String row, String neighbor, Object key) {
        static Stored text(String type, Object row, Object neighbor, Object key) {
            return new Stored(type, "'" + row + "'", "'" + neighbor + "'", key);
        }

        @Override
        public String toString() {
            return key.getClass().getSimpleName() + " in " + type;
        }
    }

    static Stream<Arguments> keys() {
        return Stream.of(Driver.values())
                .flatMap(driver -> keysOf(driver).stream().map(key -> Arguments.of(driver, key)));
    }

    private static List<Stored> keysOf(Driver driver) {
        String bytes = driver.bytesType();
        List<Stored> keys = new ArrayList<>();
        keys.add(new Stored("BIGINT", "7", "8", 7));
        keys.add(Stored.text("VARCHAR(20)", "A-7", "A-8", "A-7"));
        keys.add(Stored.text("UUID", ID, OTHER, ID));
        keys.add(Stored.text("CHAR(36)", ID, OTHER, ID));
        keys.add(Stored.text("VARCHAR(255)", ID, OTHER, ID));
        keys.add(Stored.text("CHAR(32)", digits(ID), digits(OTHER), ID));
        for (Object key : List.of(ID, HexFormat.of().parseHex(digits(ID)))) {
            keys.add(new Stored(bytes, driver.bytes(ID), driver.bytes(OTHER), key));
        }
        if (driver.isMySql()) {
            keys.add(new Stored(bytes, driver.bytes(ID), driver.bytes(OTHER), ID.toString()));
            keys.add(new Stored("VARBINARY(16)", driver.bytes(ID), driver.bytes(OTHER), ID));
            keys.add(Stored.text("VARBINARY(36)", ID, OTHER, ID));
            keys.add(Stored.text("CHAR(36) COLLATE ascii_bin", ID, OTHER, ID));
            keys.add(Stored.text("UUID", ID, OTHER, ID.toString()));
            // As floating-point numbers, each of these keys equals its neighbor.
            keys.add(Stored.text("VARCHAR(20)", "7", "07", 7));
            keys.add(Stored.text("VARBINARY(20)", "7", "07", 7));
            long large = (1L << 53) + 1;
            keys.add(Stored.text("VARCHAR(20)", large, large - 1, large));
            keys.add(Stored.text("BIGINT", large, large - 1, Long.toString(large)));
        }
        return keys;
    }

    @ParameterizedTest
    @MethodSource("keys")
    void aKeySelectsItsRowAndNoOther(Driver driver, Stored stored) throws SQLException {
        try (Connection connection = driver.connect()) {
            create(connection, "id " + stored.type(), "id", stored.row(), stored.neighbor());

            assertGuardsTheFirstRow(connection, guard, stored.key());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCompositeKeyMustMatchInEveryColumn(Driver driver) throws SQLException {
        try (Connection connection = driver.connect()) {
            create(
                    connection,
                    "tenant VARCHAR(20), id " + driver.bytesType(),
                    "tenant, id",
                    "'acme', " + driver.bytes(ID),
                    "'acme', " + driver.bytes(OTHER),
                    "'apex', " + driver.bytes(ID));

            assertGuardsTheFirstRow(
                    connection,
                    new ColumnGuard("keyed", List.of("tenant", "id"), "fence"),
                    List.of("acme", ID));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMissingRowIsReported(Driver driver) throws SQLException {
        try (Connection connection = driver.connect()) {
            create(connection, "id " + driver.bytesType(), "id", driver.bytes(OTHER));

            assertThat(guard.raiseFence(connection, LATER, ID)).isFalse();
            assertThatThrownBy(() -> guard.raiseFenceOrThrow(connection, LATER, ID))
                    .isInstanceOf(NoSuchRowException.class)
                    .hasMessageContaining(ID.toString());
            assertThatThrownBy(() -> guard.updateOrThrow(connection, LATER, ID, "balance = 1"))
                    .isInstanceOf(NoSuchRowException.class);
            assertThat(rows(connection)).containsExactly("100 0");
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "M.*")
    void mySqlDoesNotCoerceAKeyToThatOfAnotherRow(Driver driver) throws SQLException {
        try (Connection connection = driver.connect()) {
            create(connection, "id VARCHAR(20)", "id", "'A-7'");
            assertThat(guard.raiseFence(connection, LATER, 0)).isFalse();

            create(connection, "id BIGINT", "id", "7");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> guard.raiseFence(connection, LATER, "7-A"))
                    .withMessage(
                            "the key column id is numeric, so pass a number instead of \"7-A\"");
            assertThat(rows(connection)).containsExactly("100 0");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSurplusValueIsNeverTakenForTheKey(Driver driver) throws SQLException {
        try (Connection connection = driver.connect()) {
            create(connection, "id BIGINT", "id", "7", "8");

            assertThatThrownBy(
                            () -> guard.updateOrThrow(connection, LATER, 7, "balance = ?", 50, 8))
                    .isInstanceOf(SQLException.class);
            assertThat(rows(connection)).containsOnly("100 0");
        }
    }

    @Test
    void anUpdateThatATriggerSkipsIsReported() throws SQLException {
        try (Connection connection = Driver.POSTGRESQL.connect();
                Statement statement = connection.createStatement()) {
            create(connection, "id BIGINT", "id", "7");
            guard.raiseFenceOrThrow(connection, LATER, 7);
            statement.execute(
                    "CREATE OR REPLACE FUNCTION skip_row() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'");
            statement.execute(
                    "CREATE TRIGGER skip BEFORE UPDATE ON keyed FOR EACH ROW EXECUTE FUNCTION skip_row()");

            assertThatThrownBy(() -> guard.updateOrThrow(connection, LATER, 7, "balance = 1"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("the update skipped it");
        }
    }

    /** If it did, the transaction would miss what the holder that it waits for then commits. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = "M.*")
    void lookingUpTheKeyTypeDoesNotStartASnapshot(Driver driver) throws SQLException {
        try (Connection connection = driver.connect();
                Connection other = driver.connect()) {
            create(connection, "id BIGINT", "id", "7", "8");
            connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            connection.setAutoCommit(false);

            guard.raiseFenceOrThrow(connection, LATER, 7);
            guard.updateOrThrow(other, LATER, 8, "balance = 5");

            assertThat(rows(connection)).containsExactly("100 20", "5 20");
        }
    }

    private static void assertGuardsTheFirstRow(
            Connection connection, ColumnGuard guard, Object key) throws SQLException {
        guard.raiseFenceOrThrow(connection, LATER, key);
        assertThatThrownBy(() -> guard.raiseFenceOrThrow(connection, EARLIER, key))
                .isInstanceOf(StaleTokenException.class);
        assertThatThrownBy(() -> guard.updateOrThrow(connection, EARLIER, key, "balance = 1"))
                .isInstanceOf(StaleTokenException.class);
        guard.updateOrThrow(connection, LATER, key, "balance = ?", 107);

        // These change nothing, so a driver that counts affected rows reports no row.
        connection.setAutoCommit(false);
        guard.raiseFenceOrThrow(connection, LATER, key);
        guard.updateOrThrow(connection, LATER, key, "balance = ?", 107);

        List<String> rows = rows(connection);
        assertThat(rows.get(0)).isEqualTo("107 20");
        assertThat(rows.subList(1, rows.size())).containsOnly("100 0");
    }

    private static void create(Connection connection, String columns, String key, String... rows)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("DROP TABLE IF EXISTS keyed");
            statement.execute(
                    "CREATE TABLE keyed (%s, seq INT, balance INT, fence BIGINT, PRIMARY KEY (%s))"
                            .formatted(columns, key));
            for (int i = 0; i < rows.length; i++) {
                statement.execute(
                        "INSERT INTO keyed VALUES (%s, %d, 100, 0)".formatted(rows[i], i));
            }
        }
    }

    /** Returns the balance and fence of each row, in the order of insertion. */
    private static List<String> rows(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet result =
                        statement.executeQuery("SELECT balance, fence FROM keyed ORDER BY seq")) {
            List<String> rows = new ArrayList<>();
            while (result.next()) {
                rows.add(result.getLong(1) + " " + result.getLong(2));
            }
            return rows;
        }
    }

    private static String digits(UUID id) {
        return id.toString().replace("-", "");
    }
}
