package io.raftlock.client.guard;

import org.jspecify.annotations.Nullable;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/** The plain JDBC steps that the guards share. */
final class Sql {
    private static final Duration MAX_TIMEOUT = Duration.ofDays(24);

    private Sql() {}

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Returns the first value of the query's result. */
    static @Nullable String query(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            return rows.next() ? rows.getString(1) : null;
        }
    }

    /** Rounds a timeout up, to a value that every database accepts and none takes for "never". */
    static int timeoutMillis(Duration time) {
        Duration capped = time.compareTo(MAX_TIMEOUT) > 0 ? MAX_TIMEOUT : time;
        return (int) Math.max(1, capped.plusNanos(999_999).toMillis());
    }

    /** As {@link #timeoutMillis}, in seconds. */
    static int timeoutSeconds(Duration time) {
        return (timeoutMillis(time) + 999) / 1000;
    }
}
