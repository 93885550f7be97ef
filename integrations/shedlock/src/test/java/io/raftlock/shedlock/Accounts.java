package io.raftlock.shedlock;

import io.raftlock.client.guard.TableGuard;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

import java.sql.Connection;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One account in a schema of its own: in PostgreSQL if RAFT_LOCK_POSTGRESQL is set, else in H2. The
 * first update of the account pauses until it is resumed.
 */
final class Accounts implements AutoCloseable {
    final CompletableFuture<Void> paused = new CompletableFuture<>();
    final CompletableFuture<Void> resumed = new CompletableFuture<>();
    final JdbcTemplate jdbc;
    final TransactionTemplate transactions;
    private final String schema = "test_" + UUID.randomUUID().toString().replace("-", "");

    Accounts() {
        String url = System.getenv("RAFT_LOCK_POSTGRESQL");
        DriverManagerDataSource source =
                new DriverManagerDataSource(
                        url != null
                                ? url
                                : "jdbc:h2:mem:accounts;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=120000;DATABASE_TO_LOWER=TRUE");
        new JdbcTemplate(source).execute("CREATE SCHEMA " + schema);
        source.setSchema(schema);
        jdbc =
                new JdbcTemplate(source) {
                    @Override
                    public int update(String sql, Object... arguments) {
                        if (paused.complete(null)) {
                            resumed.join();
                        }
                        return super.update(sql, arguments);
                    }
                };
        transactions = new TransactionTemplate(new DataSourceTransactionManager(source));
        jdbc.execute("CREATE TABLE account (id INT PRIMARY KEY, balance BIGINT NOT NULL)");
        jdbc.execute("INSERT INTO account VALUES (7, 0)");
        jdbc.execute(
                (Connection connection) -> {
                    new TableGuard().createTable(connection);
                    return true;
                });
    }

    long balance() {
        return jdbc.queryForObject("SELECT balance FROM account", Long.class);
    }

    @Override
    public void close() {
        resumed.complete(null);
        jdbc.execute("DROP SCHEMA " + schema + " CASCADE");
    }
}
