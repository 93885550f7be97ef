package io.raftlock.server.redis;

import io.raftlock.protocol.Bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The values of a script: {@link #NIL}, a {@link Boolean}, a {@link Double}, a {@link String}, or
 * one of the types here. A script is analysed before the state of its keys is known, so the records
 * here are symbolic values: placeholders that refer to a key by its index in the {@link Plan}.
 */
final class LuaValues {
    static final Object NIL = Nil.NIL;

    private static final Pattern DECIMAL =
            Pattern.compile("\\s*+[-+]?([0-9]++\\.?[0-9]*+|\\.[0-9]++)([eE][-+]?[0-9]++)?\\s*+");

    /**
     * Matches non-decimal strings that real Lua may still convert to numbers: hexadecimal,
     * infinity, NaN, and any string that contains a NUL, where the C parser stops reading.
     */
    private static final Pattern NON_DECIMAL_NUMBER =
            Pattern.compile("(?is)\\s*+[-+]?(0x|inf|nan).*|.*\0.*");

    /** Lua writes whole numbers below this without an exponent. */
    private static final double PLAIN_NOTATION_LIMIT = 1e14;

    private LuaValues() {}

    enum Nil {
        NIL
    }

    /**
     * A table with the keys 1, 2 and so on. Gaps are not allowed, because they make the length
     * undefined in Lua.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    static final class Table {
        private final List<Object> elements = new ArrayList<>();

        Table(List<?> initialElements) {
            initialElements.forEach(element -> set(length() + 1L, element));
        }

        List<Object> elements() {
            return elements;
        }

        int length() {
            return elements.size();
        }

        Object get(long key) {
            return key >= 1 && key <= length() ? elements.get((int) key - 1) : NIL;
        }

        void set(long key, Object value) {
            if (value == NIL || key < 1 || key > length() + 1) {
                throw new UnsupportedScript("builds a table that has gaps or is not a list");
            }
            if (key > length()) {
                elements.add(value);
            } else {
                elements.set((int) key - 1, value);
            }
        }
    }

    /** A table with the one field {@code ok} or {@code err}. Compared by identity. */
    static final class Status {
        final boolean isError;
        final String line;

        Status(boolean isError, String line) {
            this.isError = isError;
            this.line = line;
        }
    }

    /**
     * The result of GET before the script changes the key: its value, or false if it is missing.
     */
    record StoredValue(int key) {}

    /** The first bytes of a key's value before the script changes the key. */
    record Prefix(int key, int length) {}

    /**
     * The remaining time of a key that is known to have an expiry.
     *
     * @param addedMillis the amount added to the time that remained before any change
     * @param unitMillis the unit to which the sum is rounded
     */
    record Ttl(int key, long addedMillis, long unitMillis) {
        /** Returns the concrete value, given the time that remained before any change. */
        long resolve(long remainingMillis) {
            return Math.floorDiv(remainingMillis + addedMillis + unitMillis / 2, unitMillis);
        }
    }

    /**
     * The result of TTL or PTTL for a key that may be missing or have no expiry. Scripts never see
     * it.
     */
    record StoredTtl(Ttl ifExpiring) {}

    /** The result of HINCRBY on a key that is known to have the field: its count plus an amount. */
    record Count(int key, Bytes field, long added) {}

    /** The result of HGET on a key that is known to have the field. Scripts never see it. */
    record StoredCount(int key) {}

    /** A list to which a script can only append; see {@link Renewal}. */
    record AppendOnly(Table table) {}

    /**
     * The fencing token of a key.
     *
     * @param ifMissing the reply if the key has no valid token, as after a restore
     */
    record Token(int key, Reply ifMissing) {}

    /** Converts a value as {@code tonumber} does, returning {@link #NIL} if it is not numeric. */
    static Object toNumber(Object value) {
        return switch (value) {
            case Double _, Ttl _, Count _, Token _ -> value;
            case StoredValue _, Prefix _ ->
                    throw new UnsupportedScript("computes with the value of a key");
            case String text when DECIMAL.matcher(text).matches() -> Double.valueOf(text.strip());
            case String text when NON_DECIMAL_NUMBER.matcher(text).matches() ->
                    throw new UnsupportedScript("has a number that is not decimal");
            default -> NIL;
        };
    }

    static double number(Object value) {
        if (toNumber(value) instanceof Double number) {
            return number;
        }
        throw new UnsupportedScript(
                value instanceof Ttl
                        ? "uses a TTL other than by comparing it or adding to it"
                        : "computes with something that is not a number");
    }

    /** Converts a value to an integer, refusing fractions and numbers that are too large. */
    static long wholeNumber(Object value) {
        double number = number(value);
        if (number != Math.rint(number) || Math.abs(number) >= PLAIN_NOTATION_LIMIT) {
            throw new UnsupportedScript("uses a number that is not whole, or is too large");
        }
        return (long) number;
    }

    /** Converts a string or a whole number to a string, and refuses any other value. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    static String text(Object value) {
        if (value instanceof String text) {
            return text;
        }
        if (value instanceof Double number && !number.equals(-0.0)) {
            return Long.toString(wholeNumber(number));
        }
        throw new UnsupportedScript(
                value == NIL
                        ? "uses nil as a string, perhaps because a key or an argument is missing"
                        : "uses something as a string that is not one of its arguments or constants");
    }
}
