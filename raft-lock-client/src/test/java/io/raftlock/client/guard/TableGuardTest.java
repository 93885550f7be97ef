package io.raftlock.client.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftlock.client.FencingToken;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/** What a guard does within one connection; the database's part of it is tested with several. */
class TableGuardTest {
    private static final String LOCK = "orders/42";

    private final TableGuard guard = new TableGuard();
    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:h2:mem:");
        guard.createTable(connection);
        connection.setAutoCommit(false);
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private FencingToken check(String lock, long token) throws SQLException {
        return guard.check(connection, lock, new FencingToken(token));
    }

    @Test
    void equalAndHigherTokensPass() throws SQLException {
        assertThat(check(LOCK, 10)).isEqualTo(new FencingToken(10));
        check(LOCK, 10);
        connection.commit();
        check(LOCK, 10);
        check(LOCK, 11);
    }

    @Test
    void aLowerTokenIsRefusedAndTheExceptionSaysWhy() throws SQLException {
        check(LOCK, 20);
        StaleTokenException refused =
                catchThrowableOfType(StaleTokenException.class, () -> check(LOCK, 10));
        assertThat(refused.resource()).isEqualTo(LOCK);
        assertThat(refused.token()).isEqualTo(new FencingToken(10));
        assertThat(refused.highest()).isEqualTo(new FencingToken(20));
        assertThat(refused)
                .hasMessageContaining("docs/operate/runbook.md#guards-reject-every-token")
                .hasMessageNotContaining("recover")
                .hasMessageStartingWith(
                        "the token 10 is stale: a later holder of the lock has presented 20 for \"orders/42\"");
        check(LOCK, 20);
    }

    @Test
    void locksDoNotKnowEachOther() throws SQLException {
        check(LOCK, 20);
        check("orders/43", 10);
        check("ORDERS/42", 10);
        check(LOCK + " ", 10);
    }

    @Test
    void aTransactionThatIsRolledBackLeavesNoTrace() throws SQLException {
        check(LOCK, 10);
        connection.commit();
        check(LOCK, 20);
        connection.rollback();
        check(LOCK, 10);
    }

    @Test
    void aConnectionThatCommitsEachStatementIsRefused() throws SQLException {
        connection.setAutoCommit(true);
        assertThatIllegalStateException()
                .isThrownBy(() -> check(LOCK, 10))
                .withMessageContaining("setAutoCommit(false)");
    }

    @Test
    void theTableMayBeThereAlready() throws SQLException {
        check(LOCK, 20);
        guard.createTable(connection);
        assertThatThrownBy(() -> check(LOCK, 10)).isInstanceOf(StaleTokenException.class);
    }

    @Test
    void theTableMayHaveAnotherNameAndASchema() throws SQLException {
        connection.createStatement().execute("CREATE SCHEMA billing");
        TableGuard other = new TableGuard("billing.Lock_Tokens2");
        other.createTable(connection);
        other.check(connection, LOCK, new FencingToken(10));
        assertThatThrownBy(() -> other.check(connection, LOCK, new FencingToken(9)))
                .isInstanceOf(StaleTokenException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "a b", "a;", "1a", "a.b.c", ".a", "a.", "a--", "\"a\"", "a\n", "\u00e4"})
    void aNameThatIsNoneIsRefused(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new TableGuard(name))
                .withMessageContaining(name);
    }

    @Test
    void aNameThatNoLockHasIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> check("", 10));
        assertThatIllegalArgumentException().isThrownBy(() -> check("x".repeat(513), 10));
    }

    @Test
    void theLongestNameOfALockFits() throws SQLException {
        check("x".repeat(512), 10);
        check("\u00e9".repeat(256), 10);
    }

    @Test
    void anotherDatabaseIsRefusedByName() {
        assertThatThrownBy(() -> guard.createTable(connectionTo("Sybase")))
                .isInstanceOf(SQLFeatureNotSupportedException.class)
                .hasMessageContaining("Sybase");
    }

    private static Connection connectionTo(String product) {
        DatabaseMetaData metaData = proxy(DatabaseMetaData.class, product);
        return proxy(Connection.class, metaData);
    }

    private static <T> T proxy(Class<T> type, Object answer) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> answer));
    }
}
