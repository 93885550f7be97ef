package io.raftlock.server.redis;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.function.Function;

/**
 * This node's cache of parsed scripts, keyed by SHA-1. EVAL scripts have a separate table, so that
 * a client that builds a script for each call does not evict the scripts that others added with
 * SCRIPT LOAD.
 */
final class Scripts {
    static final int MAX_PER_TABLE = 256;

    private final SequencedMap<String, Lua.Block> loadedScripts =
            new LinkedHashMap<>(16, 0.75f, true);
    private final SequencedMap<String, Lua.Block> evalScripts =
            new LinkedHashMap<>(16, 0.75f, true);

    static boolean isEvalCommand(String upperCaseName) {
        return upperCaseName.equals("EVAL") || upperCaseName.equals("EVALSHA");
    }

    /**
     * A script with its arguments, which evaluates one execution path ({@link Branch}) at a time.
     */
    record Invocation(Lua.Block script, List<String> keys, List<String> arguments)
            implements Function<Branch, Object> {
        @Override
        public Object apply(Branch branch) {
            return new LuaWalk(branch, keys, arguments).resultOf(script);
        }
    }

    /** Parses an EVAL or EVALSHA command. */
    Invocation evaluator(List<String> words) {
        Words.requireCount(words, 3, Integer.MAX_VALUE);
        long keyCount = Words.integer(words.get(2));
        if (keyCount < 0) {
            throw new Refusal("ERR Number of keys can't be negative");
        }
        if (keyCount > words.size() - 3) {
            throw new Refusal("ERR Number of keys can't be greater than number of args");
        }
        String sourceOrHash = words.get(1);
        int firstArgument = 3 + (int) keyCount;
        Lua.Block syntaxTree =
                words.get(0).equalsIgnoreCase("EVALSHA")
                        ? find(sourceOrHash)
                        : add(evalScripts, hash(sourceOrHash), sourceOrHash);
        List<String> keys = words.subList(3, firstArgument);
        List<String> arguments = words.subList(firstArgument, words.size());
        return new Invocation(syntaxTree, keys, arguments);
    }

    /** Handles SCRIPT LOAD and SCRIPT EXISTS. */
    Reply handleScriptCommand(List<String> words) {
        Words.requireCount(words, 2, Integer.MAX_VALUE);
        return switch (Words.upper(words.get(1))) {
            case "LOAD" -> {
                Words.requireCount(words, 3, 3);
                String hash = hash(words.get(2));
                add(loadedScripts, hash, words.get(2));
                yield new Reply.Bulk(hash);
            }
            case "EXISTS" -> {
                Words.requireCount(words, 3, Integer.MAX_VALUE);
                yield new Reply.Array(
                        words.stream()
                                .skip(2)
                                .<Reply>map(hash -> new Reply.Int(lookUp(hash) == null ? 0 : 1))
                                .toList());
            }
            default ->
                    throw new Refusal(
                            "ERR SCRIPT has only LOAD and EXISTS here: scripts are shared with other clients, and are evicted as needed");
        };
    }

    private Lua.Block find(String hash) {
        Lua.Block script = lookUp(hash);
        if (script == null) {
            throw new Refusal("NOSCRIPT No matching script. Please use EVAL.");
        }
        return script;
    }

    private Lua.@Nullable Block lookUp(String hash) {
        String lowerCaseHash = hash.toLowerCase(Locale.ROOT);
        Lua.Block script = loadedScripts.get(lowerCaseHash);
        return script == null ? evalScripts.get(lowerCaseHash) : script;
    }

    /**
     * Returns the parsed script, caching it if it is new. A full table evicts its least recently
     * used script.
     */
    private static Lua.Block add(
            SequencedMap<String, Lua.Block> table, String hash, String source) {
        Lua.Block script = table.computeIfAbsent(hash, unknown -> LuaParser.parse(source));
        if (table.size() > MAX_PER_TABLE) {
            table.pollFirstEntry();
        }
        return script;
    }

    private static String hash(String script) {
        return HexFormat.of().formatHex(Words.sha1(script));
    }
}
