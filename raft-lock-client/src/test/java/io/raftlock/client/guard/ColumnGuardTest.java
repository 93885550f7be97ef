package io.raftlock.client.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftlock.client.FencingToken;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** Rows that remember the highest token that they have seen. */
class ColumnGuardTest {
    private final ColumnGuard accounts = new ColumnGuard("account", "id", "fence");
    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:h2:mem:");
        execute(
                "CREATE TABLE account (id INT PRIMARY KEY, balance INT, owner VARCHAR, fence BIGINT)");
        execute("INSERT INTO account VALUES (1, 100, 'Ada', 0), (2, 100, 'Bob', 0)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private boolean update(long token, int id, String assignments, Object... values)
            throws SQLException {
        return accounts.update(connection, new FencingToken(token), id, assignments, values);
    }

    private String row(int id) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT balance || ' ' || owner || ' ' || fence FROM account WHERE id = "
                                        + id)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }

    @Test
    void aRowIsWrittenWithItsToken() throws SQLException {
        assertThat(update(10, 1, "balance = balance + ?, owner = ?", 5, "Eve")).isTrue();
        assertThat(row(1)).isEqualTo("105 Eve 10");
        assertThat(row(2)).isEqualTo("100 Bob 0");
        assertThat(update(10, 1, "balance = 7")).isTrue();
        assertThat(row(1)).isEqualTo("7 Eve 10");
    }

    @Test
    void aLowerTokenChangesNothingAndTheExceptionSaysWhy() throws SQLException {
        update(20, 1, "balance = ?", 5);
        StaleTokenException refused =
                catchThrowableOfType(
                        StaleTokenException.class, () -> update(10, 1, "balance = ?", 6));
        assertThat(refused.resource()).isEqualTo("account 1");
        assertThat(refused.token()).isEqualTo(new FencingToken(10));
        assertThat(refused.highest()).isEqualTo(new FencingToken(20));
        assertThat(row(1)).isEqualTo("5 Ada 20");
        assertThat(update(10, 2, "balance = ?", 6)).isTrue();
    }

    private boolean raiseFence(long token, int id) throws SQLException {
        return accounts.raiseFence(connection, new FencingToken(token), id);
    }

    @Test
    void aRaisedFenceRefusesEarlierHoldersAndChangesNothingElse() throws SQLException {
        assertThat(raiseFence(20, 1)).isTrue();
        assertThatThrownBy(() -> update(10, 1, "balance = ?", 6))
                .isInstanceOf(StaleTokenException.class);
        assertThatThrownBy(() -> raiseFence(10, 1)).isInstanceOf(StaleTokenException.class);
        assertThat(raiseFence(20, 1)).isTrue();
        assertThat(row(1)).isEqualTo("100 Ada 20");
        assertThat(row(2)).isEqualTo("100 Bob 0");
    }

    @Test
    void aRowThatIsInsertedWhileItsFenceIsRaisedGetsTheFence() throws SQLException {
        Connection racing =
                (Connection)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Connection.class},
                                (proxy, method, arguments) -> {
                                    if (method.getName().equals("prepareStatement")
                                            && arguments[0].toString().startsWith("SELECT")) {
                                        execute("INSERT INTO account VALUES (3, 0, 'Eve', 5)");
                                    }
                                    return method.invoke(connection, arguments);
                                });
        assertThat(accounts.raiseFence(racing, new FencingToken(10), 3)).isTrue();
        assertThat(row(3)).isEqualTo("0 Eve 10");
    }

    @Test
    void aRowThatIsNotThereIsReported() throws SQLException {
        assertThat(update(10, 3, "balance = ?", 5)).isFalse();
        assertThat(raiseFence(10, 3)).isFalse();
    }

    @Test
    void aRowThatMustExistIsNeverMissedSilently() {
        FencingToken token = new FencingToken(10);
        assertThatThrownBy(() -> accounts.raiseFenceOrThrow(connection, token, 3))
                .isInstanceOf(NoSuchRowException.class)
                .hasMessage(
                        "the table account has no row with the key 3: insert the row first, or pass"
                                + " the key as the table stores it");
        assertThatThrownBy(() -> accounts.updateOrThrow(connection, token, 3, "balance = 5"))
                .isInstanceOf(NoSuchRowException.class);
    }

    @Test
    void aCompositeKeyNeedsOneValueForEachColumn() throws SQLException {
        ColumnGuard owned = new ColumnGuard("account", List.of("owner", "id"), "fence");
        FencingToken token = new FencingToken(10);

        owned.updateOrThrow(connection, token, List.of("Ada", 1), "balance = ?", 5);

        assertThat(row(1)).isEqualTo("5 Ada 10");
        assertThatThrownBy(() -> owned.raiseFenceOrThrow(connection, token, List.of("Ada", 2)))
                .hasMessageContaining("no row with the key (Ada, 2)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> owned.raiseFence(connection, token, 1))
                .withMessage(
                        "the key of account has the columns [owner, id], so pass a List with one"
                                + " value for each instead of 1");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ColumnGuard("account", List.of(), "fence"));
    }

    @Test
    void aColumnThatWasAddedLaterMayBeNull() throws SQLException {
        execute("UPDATE account SET fence = NULL");
        assertThat(update(10, 1, "balance = ?", 5)).isTrue();
        assertThatThrownBy(() -> update(9, 1, "balance = ?", 6))
                .isInstanceOf(StaleTokenException.class);
    }

    @Test
    void aCommentInTheAssignmentsDoesNotHideTheCondition() throws SQLException {
        assertThat(update(10, 1, "balance = 7 -- in cents")).isTrue();
        assertThat(row(2)).isEqualTo("100 Bob 0");
    }

    @Test
    void namesThatAreNoneAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ColumnGuard("a b", "id", "fence"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ColumnGuard("a", "id = 1", "fence"));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ColumnGuard("a", "id", "a.fence"));
    }
}
