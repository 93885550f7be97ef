package io.raftlock.client.guard;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Types;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The type of a key column, which converts values to the form that the column stores.
 *
 * @param name the name of the column, for messages
 * @param length the maximum length of a string, in characters or bytes
 */
record KeyType(SqlName name, Kind kind, int length) {
    private static final int UUID_BYTES = 16;
    private static final int UUID_DIGITS = 32;
    private static final Pattern UUID_TEXT =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final Pattern DECIMAL = Pattern.compile("[+-]?[0-9]+(\\.[0-9]+)?");

    enum Kind {
        NUMERIC,
        TEXT,
        BINARY,
        OTHER
    }

    static KeyType of(SqlName name, ResultSetMetaData columns, int index) throws SQLException {
        // H2 reports its UUID type as BINARY.
        boolean isUuid = "uuid".equalsIgnoreCase(columns.getColumnTypeName(index));
        Kind kind = isUuid ? Kind.OTHER : kindOf(columns.getColumnType(index));
        return new KeyType(name, kind, columns.getPrecision(index));
    }

    private static Kind kindOf(int jdbcType) {
        return switch (jdbcType) {
            case Types.TINYINT,
                    Types.SMALLINT,
                    Types.INTEGER,
                    Types.BIGINT,
                    Types.NUMERIC,
                    Types.DECIMAL ->
                    Kind.NUMERIC;
            case Types.CHAR,
                    Types.VARCHAR,
                    Types.LONGVARCHAR,
                    Types.NCHAR,
                    Types.NVARCHAR,
                    Types.LONGNVARCHAR ->
                    Kind.TEXT;
            case Types.BINARY, Types.VARBINARY, Types.LONGVARBINARY -> Kind.BINARY;
            default -> Kind.OTHER;
        };
    }

    /**
     * Converts a UUID to the column's type, which JDBC drivers do not do. Returns other values
     * unchanged.
     */
    Object convert(Object value) {
        if (!(value instanceof UUID uuid)) {
            return value;
        }
        return switch (kind) {
            case NUMERIC -> toNumber(uuid);
            case TEXT -> toText(uuid);
            case BINARY -> toBytes(uuid);
            case OTHER -> uuid;
        };
    }

    /**
     * Converts a value for MySQL and MariaDB, which never reject a comparison between a string and
     * a number. They compare both as floating-point numbers, so that 0 matches {@code 'A-7'}, and 7
     * matches {@code '7-A'}.
     */
    Object convertForMySql(Object value) {
        return switch (kind) {
            case NUMERIC -> value instanceof Number ? value : toNumber(value);
            case TEXT -> toText(value);
            // A binary column that is not the size of a UUID commonly holds text, which is stored
            // as bytes to make comparisons case-sensitive.
            case BINARY -> length == UUID_BYTES ? toBytes(value) : toText(value);
            case OTHER -> value instanceof UUID ? value.toString() : value;
        };
    }

    private BigDecimal toNumber(Object value) {
        String text = RowKey.describe(value).strip();
        if (!DECIMAL.matcher(text).matches()) {
            throw new IllegalArgumentException(
                    "the key column %s is numeric, so pass a number instead of \"%s\""
                            .formatted(name, text));
        }
        return new BigDecimal(text);
    }

    private Object toText(Object value) {
        if (value instanceof UUID) {
            return length == UUID_DIGITS ? value.toString().replace("-", "") : value.toString();
        }
        if (value instanceof BigDecimal decimal) {
            return decimal.toPlainString();
        }
        return value instanceof Number ? value.toString() : value;
    }

    private Object toBytes(Object value) {
        if (value instanceof String text && UUID_TEXT.matcher(text).matches()) {
            return toBytes(UUID.fromString(text));
        }
        if (value instanceof UUID uuid) {
            return ByteBuffer.allocate(UUID_BYTES)
                    .putLong(uuid.getMostSignificantBits())
                    .putLong(uuid.getLeastSignificantBits())
                    .array();
        }
        return toText(value);
    }
}
