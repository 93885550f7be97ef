package io.raftlock.server.redis;

import static io.raftlock.server.redis.LuaValues.NIL;

import io.raftlock.server.redis.LuaValues.Status;
import io.raftlock.server.redis.LuaValues.Table;

import java.util.List;
import java.util.Set;

/** The library functions that a script can call, identified by qualified name. */
final class LuaLibrary {
    private static final Set<String> NAMES =
            Set.of(
                    "redis",
                    "redis.call",
                    "redis.pcall",
                    "redis.status_reply",
                    "redis.error_reply",
                    "redis.replicate_commands",
                    "tonumber",
                    "tostring",
                    "type",
                    "unpack",
                    "table",
                    "table.insert",
                    "string",
                    "string.sub",
                    "math",
                    "math.floor",
                    "math.ceil");

    /** A function of the library, or a table of such functions. */
    record Member(String name) {
        Member {
            if (!NAMES.contains(name)) {
                throw new UnsupportedScript("uses '%s'".formatted(Words.excerpt(name)));
            }
        }
    }

    /** The execution path being evaluated, with its assumptions about the keys. */
    private final Branch branch;

    private final List<String> keys;

    LuaLibrary(Branch branch, List<String> keys) {
        this.keys = keys;
        this.branch = branch;
    }

    /** Calls any function but {@code unpack}, which has several results. */
    Object call(Member function, List<Object> arguments) {
        return switch (function.name()) {
            // pcall has no errors to catch: if a command would fail, the whole script is refused.
            case "redis.call", "redis.pcall" -> runCommand(arguments);
            case "redis.status_reply" ->
                    new Status(false, line(singleArgument(function, arguments)));
            case "redis.error_reply" -> error(line(singleArgument(function, arguments)));
            case "redis.replicate_commands" -> true;
            case "tonumber" -> LuaValues.toNumber(singleArgument(function, arguments));
            case "tostring" -> toText(singleArgument(function, arguments));
            case "type" -> typeOf(singleArgument(function, arguments));
            case "table.insert" -> insert(arguments);
            case "string.sub" -> substring(arguments);
            case "math.floor" -> Math.floor(LuaValues.number(singleArgument(function, arguments)));
            case "math.ceil" -> Math.ceil(LuaValues.number(singleArgument(function, arguments)));
            default ->
                    throw new UnsupportedScript(
                            "uses '%s' in an unsupported position".formatted(function.name()));
        };
    }

    private Object runCommand(List<Object> arguments) {
        String command = Words.upper(LuaValues.text(arguments.isEmpty() ? NIL : arguments.get(0)));
        if (!keys.isEmpty() && ReleaseCalls.isBookkeeping(command, arguments)) {
            return new ReleaseCalls(branch, keys.get(0)).run(command, arguments);
        }
        if (FencedCalls.isFencedAcquire(keys)) {
            return new FencedCalls(branch, keys.get(0), keys.get(1)).run(command, arguments);
        }
        return new KeyCalls(branch, arguments).runInScript();
    }

    private static Object singleArgument(Member function, List<Object> arguments) {
        if (arguments.size() != 1) {
            throw wrongArguments(function.name(), "one argument");
        }
        return arguments.get(0);
    }

    /**
     * Returns the value as the text of a status or error reply, which must be a single non-empty
     * line without a NUL or a leading hyphen.
     */
    static String line(Object value) {
        if (value instanceof String text && text.matches("[^-\0\r\n][^\0\r\n]*")) {
            return text;
        }
        throw new UnsupportedScript("has a status or an error that is not a plain line");
    }

    /**
     * Returns an error reply. As in Redis, the first word is the error code, and a single word gets
     * the code ERR.
     */
    private static Status error(String line) {
        return new Status(true, line.contains(" ") ? line : "ERR " + line);
    }

    private Object toText(Object value) {
        return switch (value) {
            case LuaValues.StoredValue stored -> branch.existed(stored.key()) ? stored : "false";
            case LuaValues.Nil _ -> "nil";
            case Boolean _ -> value.toString();
            default -> LuaValues.text(value);
        };
    }

    private String typeOf(Object value) {
        return switch (value) {
            case LuaValues.StoredValue stored ->
                    branch.existed(stored.key()) ? "string" : "boolean";
            case String _, LuaValues.Prefix _ -> "string";
            case Double _, LuaValues.Ttl _ -> "number";
            case Table _, Status _ -> "table";
            case Boolean _ -> "boolean";
            case LuaValues.Nil _ -> "nil";
            default -> throw wrongArguments("type", "a value that is not a function");
        };
    }

    private static Object insert(List<Object> arguments) {
        if (arguments.size() == 2 && arguments.get(0) instanceof LuaValues.AppendOnly list) {
            return insert(List.of(list.table(), arguments.get(1)));
        }
        if (arguments.size() == 2 && arguments.get(0) instanceof Table table) {
            table.set(table.length() + 1L, arguments.get(1));
            return NIL;
        }
        throw wrongArguments("table.insert", "a list and a value");
    }

    private static String substring(List<Object> arguments) {
        if (arguments.size() != 3) {
            throw wrongArguments("string.sub", "a string and two positive indexes");
        }
        String text = LuaValues.text(arguments.get(0));
        long first = LuaValues.wholeNumber(arguments.get(1));
        long last = LuaValues.wholeNumber(arguments.get(2));
        if (first < 1 || last < 0 || last > Integer.MAX_VALUE) {
            throw wrongArguments("string.sub", "a string and two positive indexes");
        }
        int end = (int) Math.min(last, text.length());
        return first > end ? "" : text.substring((int) first - 1, end);
    }

    private static UnsupportedScript wrongArguments(String function, String expectedArguments) {
        return new UnsupportedScript(
                "calls %s with something other than %s".formatted(function, expectedArguments));
    }
}
