package io.raftlock.client.guard;

import io.raftlock.client.FencingToken;
import io.raftlock.client.internal.hold.IssuedTokens;
import io.raftlock.protocol.LockName;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The advisory locks by which a PostgreSQL transaction shows, in {@code pg_locks}, that it has a
 * fence's row, and with which token. They end with the transaction. Other releases read them, so
 * their keys must not change; docs/internals/design-stopping.md has the format.
 */
final class FenceMarks {
    /** The class of the marks that name a holder's locks. */
    static final int LOCK_NAME_CLASS = 0x7261_6674;

    /** Marks take room in the server's shared lock table, so further rows get none. */
    private static final int MAX_MARKED_ROWS = 32;

    /** Identifies a row and a token in the setting that counts a transaction's marks. */
    private static final int ENTRY_LENGTH = 9;

    private static final String ENTRIES = "current_setting('raft_lock.marks', true)";
    private static final String IS_FULL =
            "length(" + ENTRIES + ") >= " + MAX_MARKED_ROWS * ENTRY_LENGTH;
    private static final String SHARE = "pg_try_advisory_xact_lock_shared";

    /** How a {@linkplain #claim claim} treats a row that another transaction has. */
    enum Wait {
        NEVER(" SKIP LOCKED", "pg_try_advisory_xact_lock(%s)"),
        ALWAYS("", "pg_advisory_xact_lock(%s) IS NOT NULL"),
        /** Does not wait for a row that another transaction may be inserting. */
        IF_VISIBLE("", "concat(pg_try_advisory_xact_lock(%s)) <> ''");

        private final String lockingOption;
        private final String gate;

        Wait(String lockingOption, String gate) {
            this.lockingOption = lockingOption;
            this.gate = gate;
        }
    }

    private final String row;
    private final String tableId;
    private final RowKey key;
    private final long token;
    private final int highClass;
    private final int lowClass;
    private final long gate;
    private final List<Integer> lockNames;

    private FenceMarks(
            Connection connection,
            TokenColumn column,
            RowKey key,
            FencingToken token,
            List<Integer> lockNames)
            throws SQLException {
        String table = column.table().quoted(connection);
        this.row = "SELECT 1 FROM " + table + " WHERE " + column.keyColumns().condition(connection);
        this.tableId = "'" + table + "'::regclass::oid";
        this.key = key;
        this.token = token.value();
        this.lockNames = lockNames;
        ByteBuffer hash = hash(identity(column, key));
        highClass = hash.getInt();
        lowClass = hash.getInt();
        gate = hash.getLong() ^ lockNames.hashCode();
    }

    /** Returns the marks for a row whose key is the name of its lock. */
    static FenceMarks ofLock(
            Connection connection, TokenColumn column, RowKey key, FencingToken token)
            throws SQLException {
        return new FenceMarks(connection, column, key, token, List.of());
    }

    /**
     * Returns the marks for any other row. Under row security or behind a view, one key can mean a
     * different row to each tenant, so these also name the token's locks if they are known.
     */
    static FenceMarks ofRow(
            Connection connection, TokenColumn column, RowKey key, FencingToken token)
            throws SQLException {
        List<LockName> names = IssuedTokens.find(token).map(hold -> hold.names()).orElse(List.of());
        List<Integer> hashes = names.stream().map(name -> hash(name.value()).getInt()).toList();
        return new FenceMarks(connection, column, key, token, hashes);
    }

    private static String identity(TokenColumn column, RowKey key) {
        Stream<String> columns =
                Stream.concat(Stream.of(column.column()), column.keyColumns().names().stream())
                        .map(name -> name.toString().toLowerCase(Locale.ROOT));
        return Stream.concat(columns, key.columnValues().stream().map(FenceMarks::textOf))
                .collect(Collectors.joining("\0"));
    }

    private static String textOf(Object value) {
        return value instanceof BigDecimal decimal
                ? decimal.stripTrailingZeros().toPlainString()
                : RowKey.describe(value);
    }

    private static ByteBuffer hash(String text) {
        try {
            return ByteBuffer.wrap(
                    MessageDigest.getInstance("SHA-256")
                            .digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    /**
     * Returns an SQL condition that locks the row and sets the marks, and is false if another
     * transaction has the row. A row that does not exist yet cannot be locked, so an exclusive
     * advisory lock, the <i>gate</i>, stands in for it.
     */
    String claim(Wait wait) {
        return """
                (SELECT CASE
                  WHEN NOT CASE
                    WHEN EXISTS (%1$s FOR NO KEY UPDATE%2$s) THEN true
                    WHEN EXISTS (%1$s) THEN false
                    WHEN %3$s THEN true
                    ELSE %4$s END THEN false
                  WHEN %3$s OR strpos(%5$s, ?::text) > 0 THEN true
                  ELSE concat(%6$s(? # %7$s::int, ?), %6$s(? # %7$s::int, ?), %8$s
                    set_config('raft_lock.marks', concat(%5$s, ?::text), true)) <> '' END)"""
                .formatted(
                        row,
                        wait.lockingOption,
                        IS_FULL,
                        wait.gate.formatted("? # " + tableId + "::bigint"),
                        ENTRIES,
                        SHARE,
                        tableId,
                        (SHARE + "(" + LOCK_NAME_CLASS + ", ?), ").repeat(lockNames.size()));
    }

    /** Binds the parameters of a {@link #claim}, and returns the next parameter's index. */
    int bind(PreparedStatement statement, int firstIndex) throws SQLException {
        String entry = HexFormat.of().toHexDigits(highClass ^ Long.hashCode(token)) + ",";
        List<Object> values = new ArrayList<>();
        values.addAll(List.of(gate, entry));
        values.addAll(List.of(highClass, (int) (token >>> 32), lowClass, (int) token));
        values.addAll(lockNames);
        values.add(entry);
        int index = key.bind(statement, key.bind(statement, firstIndex));
        for (Object value : values) {
            statement.setObject(index++, value);
        }
        return index;
    }

    /**
     * Returns a query for the other backends that have marked this key. It has their {@code pid}
     * and {@code token}, and whether they hold {@code this_lock} or show {@code no_lock}. If a
     * transaction has used several tokens, the result is at least the highest.
     */
    String othersQuery() {
        String names = lockNames.stream().map(String::valueOf).collect(Collectors.joining(","));
        return """
                SELECT * FROM (
                  SELECT pid,
                    max(objid::bigint) FILTER (WHERE classid::int = (%1$s) # %3$s::int) << 32
                      | max(objid::bigint) FILTER (WHERE classid::int = (%2$s) # %3$s::int) AS token,
                    %4$s OR bool_or(classid = %5$s AND objid::int = ANY ('{%6$s}'::int[])) AS this_lock,
                    NOT bool_or(classid = %5$s) AS no_lock
                  FROM pg_locks
                  WHERE locktype = 'advisory' AND objsubid = 2 AND granted AND pid <> pg_backend_pid()
                    AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
                  GROUP BY pid) AS backend
                WHERE token IS NOT NULL"""
                .formatted(
                        highClass, lowClass, tableId, lockNames.isEmpty(), LOCK_NAME_CLASS, names);
    }
}
