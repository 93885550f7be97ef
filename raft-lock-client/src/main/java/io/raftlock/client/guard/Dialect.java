package io.raftlock.client.guard;

import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;

/**
 * The statements of a {@link TableGuard} for one kind of database. To <em>raise</em> a lock's token
 * is to store a new one unless the stored token is higher. The statement that does this always
 * locks the row until the transaction ends, even if the row is new or unchanged.
 */
enum Dialect {
    /**
     * The advisory lock serializes table creation: IF NOT EXISTS alone can fail when several
     * applications start at once.
     */
    POSTGRESQL(
            """
            DO $create$ BEGIN
                PERFORM pg_advisory_xact_lock(7102398540167254637);
                CREATE TABLE IF NOT EXISTS %s (lock_name VARCHAR(512) PRIMARY KEY, token BIGINT NOT NULL);
            END $create$""",
            """
            INSERT INTO %s AS seen (lock_name, token) SELECT ?, ? WHERE %s
            ON CONFLICT (lock_name) DO UPDATE SET token = excluded.token WHERE seen.token <= ?
            RETURNING token, txid_current()"""),

    /**
     * Names are stored as bytes, because MySQL's text comparison ignores case and trailing spaces.
     */
    MYSQL(
            """
            CREATE TABLE IF NOT EXISTS %s (lock_name VARBINARY(512) PRIMARY KEY, token BIGINT NOT NULL)
            ENGINE = InnoDB""",
            """
            INSERT INTO %s (lock_name, token) VALUES (?, ?)
            ON DUPLICATE KEY UPDATE token = GREATEST(token, ?)"""),

    H2(
            "CREATE TABLE IF NOT EXISTS %s (lock_name VARCHAR(512) PRIMARY KEY, token BIGINT NOT NULL)",
            """
            MERGE INTO %s AS seen
            USING (SELECT CAST(? AS VARCHAR(512)) AS lock_name, CAST(? AS BIGINT) AS token) AS shown
            ON seen.lock_name = shown.lock_name
            WHEN MATCHED AND seen.token <= ? THEN UPDATE SET token = shown.token
            WHEN NOT MATCHED THEN INSERT VALUES (shown.lock_name, shown.token)""");

    private final String createTemplate;
    private final String raiseTemplate;

    Dialect(String createTemplate, String raiseTemplate) {
        this.createTemplate = createTemplate;
        this.raiseTemplate = raiseTemplate;
    }

    static Dialect of(Connection connection) throws SQLException {
        return switch (Product.of(connection)) {
            case POSTGRESQL -> POSTGRESQL;
            case MYSQL, MARIADB -> MYSQL;
            case H2 -> H2;
            case SQL_SERVER, SQLITE, OTHER ->
                    throw new SQLFeatureNotSupportedException(
                            "a TableGuard supports PostgreSQL, MySQL, MariaDB and H2, but not %s; try a ColumnGuard"
                                    .formatted(connection.getMetaData().getDatabaseProductName()));
        };
    }

    /** Returns the statement that creates the table. */
    String create(String table) {
        return createTemplate.formatted(table);
    }

    /**
     * Returns the statement that raises a token. Its parameters are the lock name, the token, and
     * the token again.
     */
    String raise(String table) {
        return raiseIf(table, "true");
    }

    /**
     * As {@link #raise}, but PostgreSQL does nothing unless the condition holds. Its parameters
     * come before the last one.
     */
    String raiseIf(String table, String condition) {
        return raiseTemplate.formatted(table, condition);
    }

    /** Returns the lock name in the form that the table stores. */
    Object key(String lockName) {
        return this == MYSQL ? lockName.getBytes(StandardCharsets.UTF_8) : lockName;
    }
}
