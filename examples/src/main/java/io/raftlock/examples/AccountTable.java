package io.raftlock.examples;

import io.raftlock.client.FencingToken;
import io.raftlock.client.guard.ColumnGuard;
import io.raftlock.client.guard.StaleTokenException;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The storage that the lock protects. Each row remembers the highest token that read or wrote it,
 * and takes no write with a lower one: it is safe from a client that has lost the lock and does not
 * know it.
 */
final class AccountTable implements AutoCloseable {
    private static final ColumnGuard GUARD = new ColumnGuard("account", "id", "fence");

    private final Connection connection;

    /** Opens a database where the table is, or will be. */
    AccountTable(String jdbcUrl) throws SQLException {
        connection = DriverManager.getConnection(jdbcUrl);
    }

    /** Creates a database in memory, with the table. */
    static AccountTable inMemory() throws SQLException {
        AccountTable accounts = new AccountTable("jdbc:h2:mem:");
        accounts.create();
        return accounts;
    }

    void create() throws SQLException {
        execute("CREATE TABLE account (id VARCHAR(64) PRIMARY KEY, balance BIGINT, fence BIGINT)");
    }

    void drop() throws SQLException {
        execute("DROP TABLE account");
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void open(String id) throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO account VALUES (?, 0, 0)")) {
            insert.setString(1, id);
            insert.executeUpdate();
        }
    }

    /**
     * Reads under the lock that was granted with the token. No earlier holder can write afterwards.
     *
     * @throws StaleTokenException if a later holder has read or written
     */
    long read(String id, FencingToken token) throws SQLException {
        GUARD.raiseFenceOrThrow(connection, token, id);
        return balance(id);
    }

    /**
     * Writes under the lock that was granted with the token.
     *
     * @throws StaleTokenException if a later holder has read or written
     */
    void write(String id, long balance, FencingToken token) throws SQLException {
        GUARD.updateOrThrow(connection, token, id, "balance = ?", balance);
    }

    /** Writes whatever has happened to the lock. */
    void writeUnguarded(String id, long balance) throws SQLException {
        try (PreparedStatement update =
                connection.prepareStatement("UPDATE account SET balance = ? WHERE id = ?")) {
            update.setLong(1, balance);
            update.setString(2, id);
            update.executeUpdate();
        }
    }

    /** Reads without a token, so the result must not be the basis of a guarded write. */
    long balance(String id) throws SQLException {
        try (PreparedStatement query =
                connection.prepareStatement("SELECT balance FROM account WHERE id = ?")) {
            query.setString(1, id);
            try (ResultSet rows = query.executeQuery()) {
                if (!rows.next()) {
                    throw new DemoFailure("no account " + id);
                }
                return rows.getLong(1);
            }
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
