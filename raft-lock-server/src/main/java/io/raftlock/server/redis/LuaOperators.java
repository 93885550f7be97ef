package io.raftlock.server.redis;

import io.raftlock.server.redis.LuaValues.Count;
import io.raftlock.server.redis.LuaValues.Prefix;
import io.raftlock.server.redis.LuaValues.StoredValue;
import io.raftlock.server.redis.LuaValues.Ttl;

/**
 * Evaluates Lua's operators. The state of the keys is unknown during evaluation, so a result that
 * depends on a key follows the assumptions of the current execution path, the {@link Branch}.
 */
final class LuaOperators {
    static final int MAX_STRING_BYTES = 1_024;

    private final Branch branch;

    LuaOperators(Branch branch) {
        this.branch = branch;
    }

    boolean isTrue(Object value) {
        return switch (value) {
            case StoredValue stored -> branch.existed(stored.key());
            case LuaValues.Nil _ -> false;
            default -> !value.equals(false);
        };
    }

    Object unary(String operator, Object operand) {
        return switch (operator) {
            case "not" -> !isTrue(operand);
            case "-" -> -LuaValues.number(operand);
            case "#" -> (double) length(operand);
            // The parser represents parentheses as a unary operator.
            default -> operand;
        };
    }

    private static int length(Object value) {
        return switch (value) {
            case LuaValues.Table table -> table.length();
            case String text -> text.length();
            default ->
                    throw new UnsupportedScript(
                            "takes the length of something other than a list or a string");
        };
    }

    Object binary(String operator, Object left, Object right) {
        return switch (operator) {
            case "==" -> isEqual(left, right);
            case "~=" -> !isEqual(left, right);
            case "<" -> isLess(left, right);
            case ">" -> isLess(right, left);
            case "<=" -> !isLess(right, left);
            case ">=" -> !isLess(left, right);
            case ".." -> requireAllowedLength(LuaValues.text(left) + LuaValues.text(right));
            case "+" -> right instanceof Ttl ? add(right, left, 1) : add(left, right, 1);
            case "-" -> add(left, right, -1);
            case "*" -> requireFinite(LuaValues.number(left) * LuaValues.number(right));
            default -> requireFinite(LuaValues.number(left) / LuaValues.number(right));
        };
    }

    private static String requireAllowedLength(String text) {
        if (text.length() > MAX_STRING_BYTES) {
            throw new UnsupportedScript(
                    "builds a string of more than %s bytes".formatted(MAX_STRING_BYTES));
        }
        return text;
    }

    private static Object add(Object left, Object right, int sign) {
        if (left instanceof Ttl ttl && ttl.unitMillis() == 1) {
            long addedMillis = ttl.addedMillis() + sign * LuaValues.wholeNumber(right);
            return new Ttl(ttl.key(), LuaValues.wholeNumber((double) addedMillis), 1);
        }
        return requireFinite(LuaValues.number(left) + sign * LuaValues.number(right));
    }

    private static double requireFinite(double number) {
        if (!Double.isFinite(number)) {
            throw new UnsupportedScript("computes a number that is not finite");
        }
        return number;
    }

    private boolean isEqual(Object left, Object right) {
        if (isSymbolic(right)) {
            if (isSymbolic(left)) {
                throw new UnsupportedScript("compares two results of commands");
            }
            return isEqual(right, left);
        }
        if (left instanceof StoredValue stored) {
            return right instanceof String value
                    ? branch.hadValue(stored.key(), value)
                    : right.equals(false) && !branch.existed(stored.key());
        }
        if (left instanceof Prefix prefix) {
            return right instanceof String value && prefixEquals(prefix, value);
        }
        if (isSymbolic(left)) {
            return right instanceof Double && !isLess(left, right) && !isLess(right, left);
        }
        if (left instanceof Double one && right instanceof Double other) {
            return one.doubleValue() == other.doubleValue();
        }
        return left.equals(right);
    }

    /** Whether the value depends on a key's state, which is unknown during evaluation. */
    private static boolean isSymbolic(Object value) {
        return value instanceof StoredValue
                || value instanceof Prefix
                || value instanceof Ttl
                || value instanceof Count
                || value instanceof LuaValues.Token;
    }

    private boolean prefixEquals(Prefix prefix, String value) {
        if (value.isEmpty()) {
            throw new UnsupportedScript("compares a part of a value with an empty string");
        }
        return value.length() < prefix.length()
                ? branch.hadValue(prefix.key(), value)
                : value.length() == prefix.length() && branch.hadPrefix(prefix.key(), value);
    }

    private boolean isLess(Object left, Object right) {
        if (left instanceof Double one && right instanceof Double other) {
            return one < other;
        }
        if (left instanceof Ttl ttl && right instanceof Double bound) {
            return isBelow(ttl, Math.ceil(bound));
        }
        if (left instanceof Double bound && right instanceof Ttl ttl) {
            return !isBelow(ttl, Math.floor(bound) + 1);
        }
        if (left instanceof Count count && right instanceof Double bound) {
            return !isAbove(count, Math.ceil(bound) - 1);
        }
        if (left instanceof Double bound && right instanceof Count count) {
            return isAbove(count, Math.floor(bound));
        }
        throw new UnsupportedScript(
                "uses < or > on something other than two numbers, or a number and a TTL or a count");
    }

    private boolean isAbove(Count count, double bound) {
        return branch.hadCountAbove(
                count.key(), count.field(), LuaValues.wholeNumber(bound) - count.added());
    }

    private boolean isBelow(Ttl ttl, double bound) {
        long unitMillis = ttl.unitMillis();
        // Convert the bound to the key's original remaining time in milliseconds, by undoing the
        // rounding and whatever the script has added.
        return branch.hadTtlBelow(
                ttl.key(),
                LuaValues.wholeNumber(bound) * unitMillis - unitMillis / 2 - ttl.addedMillis());
    }
}
