package io.raftlock.client.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** A column guard in SQLite, and in H2 under the names of products that no test can start. */
class ColumnGuardProductsTest {
    private static final FencingToken OLD = new FencingToken(10);
    private static final FencingToken NEW = new FencingToken(20);
    private static final UUID KEY = new UUID(1, 2);

    private final ColumnGuard guard = new ColumnGuard("account", "id", "fence");
    private final List<String> statements = new ArrayList<>();

    private static Connection open(String url) throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        Sql.execute(connection, "CREATE TABLE account (id VARCHAR(36), balance INT, fence BIGINT)");
        Sql.execute(connection, "INSERT INTO account VALUES ('%s', 0, 0)".formatted(KEY));
        return connection;
    }

    private void assertGuards(Connection connection) throws SQLException {
        assertThat(guard.raiseFence(connection, NEW, KEY)).isTrue();
        assertThat(guard.raiseFence(connection, NEW, KEY)).isTrue();
        guard.updateOrThrow(connection, NEW, KEY, "balance = ?", 5);
        assertThatThrownBy(() -> guard.update(connection, OLD, KEY, "balance = ?", 9))
                .isInstanceOf(StaleTokenException.class);
        assertThat(guard.raiseFence(connection, NEW, "missing")).isFalse();
        assertThat(Sql.query(connection, "SELECT balance FROM account")).isEqualTo("5");
    }

    @Test
    void sqliteIsGuardedWithAndWithoutATransaction(@TempDir Path folder) throws SQLException {
        String url = "jdbc:sqlite:" + folder.resolve("bank") + "?busy_timeout=1";
        try (Connection connection = open(url);
                Connection other = DriverManager.getConnection(url)) {
            assertGuards(connection);
            connection.setAutoCommit(false);
            assertGuards(connection);
            assertThatThrownBy(() -> guard.raiseFence(other, new FencingToken(30), KEY))
                    .hasMessageContaining("an earlier holder of the lock is paused");
        }
    }

    @Test
    void sqlServerGetsATableHint() throws SQLException {
        try (Connection real = open("jdbc:h2:mem:;MODE=MSSQLServer")) {
            assertGuards(standIn(Connection.class, real, "Microsoft SQL Server", false));
        }
        assertThat(statements).anyMatch(sql -> sql.contains("\" WITH (UPDLOCK, ROWLOCK) WHERE"));
    }

    @Test
    void anUnknownProductWorksOrFailsAtTheFirstCall() throws SQLException {
        try (Connection real = open("jdbc:h2:mem:")) {
            assertThatThrownBy(
                            () ->
                                    guard.raiseFence(
                                            standIn(Connection.class, real, "Plain", false),
                                            NEW,
                                            KEY))
                    .hasMessage("no FOR UPDATE");
            assertGuards(standIn(Connection.class, real, "Standard", true));
        }
    }

    private <T> T standIn(Class<T> type, Object real, String product, boolean hasForUpdate) {
        return type.cast(
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("getDatabaseProductName")) {
                                return product;
                            }
                            if (method.getName().equals("prepareStatement")) {
                                String sql = (String) arguments[0];
                                statements.add(sql);
                                if (!hasForUpdate && sql.contains("FOR UPDATE")) {
                                    throw new SQLException("no FOR UPDATE");
                                }
                                arguments[0] = sql.replace(" WITH (UPDLOCK, ROWLOCK)", "");
                            }
                            try {
                                Object result = method.invoke(real, arguments);
                                return result instanceof DatabaseMetaData
                                        ? standIn(
                                                DatabaseMetaData.class,
                                                result,
                                                product,
                                                hasForUpdate)
                                        : result;
                            } catch (InvocationTargetException failure) {
                                throw failure.getCause();
                            }
                        }));
    }
}
