package io.raftlock.client.guard;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A validated table or column name. Names cannot be bound as parameters, so they must be safe to
 * embed in SQL text.
 */
final class SqlName {
    private static final String IDENTIFIER = "[A-Za-z_][A-Za-z0-9_]{0,62}";
    private static final Pattern COLUMN = Pattern.compile(IDENTIFIER);
    private static final Pattern TABLE =
            Pattern.compile("(%s\\.)?%s".formatted(IDENTIFIER, IDENTIFIER));

    /**
     * Matches row id pseudocolumns, which stay unquoted because H2 does not recognize a quoted
     * {@code _ROWID_}.
     */
    private static final Pattern ROW_ID = Pattern.compile("(?i)_?rowid_?");

    private final String name;

    private SqlName(String name) {
        this.name = name;
    }

    static SqlName table(String name) {
        return require(
                TABLE,
                name,
                "a table name must consist of letters, digits and underscores, with an optional"
                        + " schema");
    }

    static SqlName column(String name) {
        return require(
                COLUMN, name, "a column name must consist of letters, digits and underscores");
    }

    private static SqlName require(Pattern pattern, String name, String rule) {
        if (!pattern.matcher(name).matches()) {
            throw new IllegalArgumentException("%s, not \"%s\"".formatted(rule, name));
        }
        return new SqlName(name);
    }

    /**
     * Returns the name in quotes, so that it is never taken for a keyword such as {@code user}.
     * Quoted names are case-sensitive, so the name is first converted to the case in which the
     * database stores unquoted names.
     */
    String quoted(Connection connection) throws SQLException {
        if (ROW_ID.matcher(name).matches()) {
            return name;
        }
        DatabaseMetaData database = connection.getMetaData();
        String foldedName = name;
        if (database.storesUpperCaseIdentifiers()) {
            foldedName = name.toUpperCase(Locale.ROOT);
        } else if (database.storesLowerCaseIdentifiers()) {
            foldedName = name.toLowerCase(Locale.ROOT);
        }
        // A database without quoted identifiers reports a space.
        String quote = database.getIdentifierQuoteString().strip();
        return quote + foldedName.replace(".", quote + "." + quote) + quote;
    }

    /** Returns the name as it was given, for messages. */
    @Override
    public String toString() {
        return name;
    }
}
