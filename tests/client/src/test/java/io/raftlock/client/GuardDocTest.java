package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.guard.StaleTokenException;
import io.raftlock.client.guard.TableGuard;
import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The table guard of docs/develop/fencing.md with real grants. {@link FencingRecipesTest} runs the
 * recipes.
 */
class GuardDocTest extends ThreadedClient {
    private static final Path PAGE = SourceTree.file("docs/develop/fencing.md");
    private static final Pattern CREATE = Pattern.compile("`(CREATE TABLE [^`]+)`");

    private final DriverManagerDataSource dataSource =
            new DriverManagerDataSource("jdbc:h2:mem:guards");
    private final JdbcTemplate jdbc = new JdbcTemplate(dataSource);
    private final TransactionTemplate transaction =
            new TransactionTemplate(new DataSourceTransactionManager(dataSource));
    private Connection connection;

    @BeforeEach
    void openDatabase() throws SQLException {
        connection = dataSource.getConnection();
        jdbc.execute("CREATE TABLE account (id VARCHAR PRIMARY KEY, balance INT, fence BIGINT)");
        jdbc.execute("INSERT INTO account VALUES ('A-7', 100, 0)");
    }

    @AfterEach
    void closeDatabase() throws SQLException {
        connection.close();
    }

    private int balance() {
        return jdbc.queryForObject("SELECT balance FROM account", Integer.class);
    }

    @Test
    void aTransactionOfSpringIsGuardedToo() throws SQLException {
        TableGuard guard = new TableGuard();
        guard.createTable(connection);
        try (LockGrant earlier = client.lock("orders/42").acquire()) {
            pay(guard, earlier);
            earlier.release();
            try (LockGrant later = client.lock("orders/42").acquire()) {
                pay(guard, later);
                assertThatThrownBy(() -> pay(guard, earlier))
                        .isInstanceOf(StaleTokenException.class);
            }
        }
        assertThat(balance()).isEqualTo(102);
        assertThatThrownBy(() -> check(guard, lock))
                .isInstanceOf(IllegalMonitorStateException.class);
        lock.run(() -> transaction.executeWithoutResult(status -> check(guard, lock)));
    }

    @Test
    void aSetOfLocksIsGuardedByEachOfItsNames() throws SQLException {
        TableGuard guard = new TableGuard();
        guard.createTable(connection);
        try (LockGrant set = client.lockSet("orders/42", "stock/7").acquire()) {
            pay(guard, set);
            set.release();
            try (LockGrant later = client.lock("stock/7").acquire()) {
                pay(guard, later);
                assertThatThrownBy(() -> pay(guard, set)).isInstanceOf(StaleTokenException.class);
            }
        }
    }

    private void check(TableGuard guard, DistributedLock held) {
        jdbc.execute((Connection connection) -> guard.check(connection, held));
    }

    private void pay(TableGuard guard, LockGrant grant) {
        transaction.executeWithoutResult(
                status -> {
                    jdbc.update("UPDATE account SET balance = balance + 1");
                    jdbc.execute((Connection connection) -> guard.check(connection, grant));
                });
    }

    @Test
    void theTableMayComeFromAMigration() throws IOException {
        MatchResult statement =
                CREATE.matcher(Files.readString(PAGE)).results().findFirst().orElseThrow();
        jdbc.execute(statement.group(1));
        TableGuard guard = new TableGuard();
        try (LockGrant grant = client.lock("orders/42").acquire()) {
            pay(guard, grant);
        }
        assertThat(balance()).isEqualTo(101);
    }
}
