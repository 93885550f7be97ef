package io.raftlock.server.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/** Draws supported commands, and lock scripts in many spellings. */
final class RandomCommands {
    static final int KEYS = 24;

    /**
     * K stands for the first key, V for the value and T for the time. A command in angle brackets
     * is a call, and a tilde is any white space or comment.
     */
    static final List<String> SCRIPTS =
            List.of(
                    "if <get,K>==V then~return <del,K>~else~return 0~end",
                    "if <get,K> ~= V then return 0 end~return <unlink,K>",
                    "local v = <get,K>;~if not v or v ~= V then return false end~<del,K>~return true",
                    "local v = <get,K>~if v == false then return -1 elseif V == v then return <del,K> end~return 0",
                    "if tostring(<get,K>) == V then return <del,K> end~return tostring(<get,K>)",
                    "return <get,K> == V and <pexpire,K,T> or 0",
                    "local key, ms = K, tonumber(T)~if not (<get,key> == V) then return nil end~return <expire,key,math.ceil(ms / 1000)>",
                    "if <get,K> ~= V then return 0 end~local left = <pttl,K>~if left < 0 then return 0 end~<pexpire,K,T + left>~return 1",
                    "if <get,K> == V then return <pttl,K> else return -3 end",
                    "if <get,K> == V and <pttl,K> <= 1500000 then return <pexpire,K,T> end~return {<ttl,K>, 'kept'}",
                    "if <setnx,K,V> == 1 then~<pexpire,K,T>~return 1~elseif <ttl,K> == -1 then <pexpire,K,T> end~return 0",
                    "local v = <get,K>~if v == V then <pexpire,K,T> return 'again' elseif not v then <set,K,V,'PX',T> return 'new' end~return v",
                    "local r = <set,K,V,'NX','PX',T>~if type(r) == 'table' and r.ok == 'OK' then return r end~return {err = 'BUSY taken'}",
                    "if <exists,K> == 0 then return <psetex,K,T,V> end~return redis.error_reply('taken')",
                    "<select,0>~if T == '0' then return <persist,K> end~return <getdel,K>",
                    "if <get,K> == nil then return 'never' end~return tostring(#KEYS) .. [[:]] .. 2 * 3 - 1",
                    "for _, k in ipairs(KEYS) do if <exists,k> > 0 then return 0 end end~for i = 1, #KEYS do <set,KEYS[i],V,'PX',T> end~return #KEYS",
                    "local n = 0~for i, k in pairs(KEYS) do~if <get,k> == V then n = n + <del,k> end~end~return n",
                    "local all = <mget,unpack(KEYS)>~for i = #all, 1, -1 do if all[i] ~= V then break end <pexpire,KEYS[i],T> end~return all",
                    "local function mine(k) return <getrange,k,0,1> == string.sub(V, 1, 2) end~local pairsOf = {}~for _, k in ipairs(KEYS) do table.insert(pairsOf, k) pairsOf[#pairsOf + 1] = V end~if <msetnx,unpack(pairsOf)> == 0 then for _, k in ipairs(KEYS) do if not mine(k) then return end end <mset,unpack(pairsOf)> end~for _, k in ipairs(KEYS) do <pexpire,k,T> end~return redis.status_reply('OK')",
                    "if <get,K> == V then <del,K> <set,K,V .. '+','PX',T> end~return {<get,K>, <exists,K>, {<pttl,K>}}");

    private static final List<String> COMMANDS =
            List.of(
                    "SET K V NX PX T",
                    "SET K V PX T NX",
                    "SET K V NX EX S",
                    "SET K V NX",
                    "SET K V XX PX T",
                    "SET K V XX",
                    "SET K V IFEQ V PX T",
                    "SETNX K V",
                    "GET K",
                    "MGET K K",
                    "EXISTS K",
                    "EXISTS K K K",
                    "TTL K",
                    "PTTL K",
                    "EXPIRE K S",
                    "PEXPIRE K T",
                    "PEXPIRE K 0",
                    "EXPIRE K -1",
                    "DEL K",
                    "DEL K K K",
                    "UNLINK K",
                    "DELEX K",
                    "GETDEL K",
                    "DELEX K IFEQ V",
                    "GET",
                    "PEXPIRE K soon",
                    "SET K V NX PX 0",
                    "ECHO V",
                    "PING");

    /** U is an expiry that no key has had lately. */
    private static final List<String> BEFORE_MULTI =
            List.of("GET W", "GET W", "DEL W", "SET W V NX PX T", "PEXPIRE W U", "UNWATCH");

    private static final List<String> IN_MULTI =
            List.of(
                    "DEL W",
                    "GET W",
                    "GETDEL W",
                    "PEXPIRE W T",
                    "PTTL W",
                    "SETNX W V",
                    "SET W V NX PX T",
                    "DELEX W IFEQ V");

    private static final List<String> VALUES = List.of("ab", "abc", "b", "a", "\0\u00ff\r\n");
    private static final List<String> BLANKS =
            List.of(" ", "\n", "\r\n\t", " -- why\n", " --[[ a\nlong one ]] ", " --[=[ ]] ]=] ");

    private final SplittableRandom random;
    private long extensions;

    RandomCommands(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns one command, or the commands of a transaction. */
    List<List<String>> nextGroup() {
        return random.nextInt(8) == 0 ? transaction() : List.of(next());
    }

    /**
     * Between WATCH and MULTI, the watched key gets at most one change, and a real one. Redis also
     * counts a write that leaves a key as it was.
     */
    private List<List<String>> transaction() {
        String key = key();
        List<List<String>> commands = new ArrayList<>();
        if (random.nextInt(4) > 0) {
            commands.add(List.of("WATCH", key));
            commands.add(words(pick(BEFORE_MULTI), key));
        }
        commands.add(List.of("MULTI"));
        for (int count = random.nextInt(3); count > 0; count--) {
            commands.add(words(pick(IN_MULTI), random.nextBoolean() ? key : key()));
        }
        commands.add(List.of(random.nextInt(8) == 0 ? "DISCARD" : "EXEC"));
        return commands;
    }

    List<String> next() {
        return random.nextBoolean() ? command() : script();
    }

    private List<String> command() {
        return words(pick(COMMANDS), "");
    }

    /** W stands for the watched key. */
    private List<String> words(String template, String watched) {
        List<String> words = new ArrayList<>();
        for (String word : template.split(" ", -1)) {
            words.add(
                    switch (word) {
                        case "K" -> key();
                        case "W" -> watched;
                        case "U" -> Long.toString(1_000_000 * (3 + extensions++ % 40));
                        case "V" -> pick(VALUES);
                        case "T" -> time() + "000";
                        case "S" -> time();
                        default -> anyCase(word);
                    });
        }
        return words;
    }

    private List<String> script() {
        int keys = random.nextInt(8) == 0 ? 1 + random.nextInt(4) : 1;
        List<String> words = new ArrayList<>(List.of("EVAL", spell(pick(SCRIPTS)), "" + keys));
        for (int i = 0; i < keys; i++) {
            words.add(key());
        }
        words.addAll(List.of(pick(VALUES), time() + "000"));
        return words;
    }

    String spell(String template) {
        String calls =
                Pattern.compile("<([a-z]+),([^>]*)>")
                        .matcher(template)
                        .replaceAll(call -> call(call.group(1), call.group(2)));
        return Pattern.compile("~(?!=)")
                .matcher(calls)
                .replaceAll(blank -> pick(BLANKS))
                .replaceAll("\\bK\\b", "KEYS[1]")
                .replaceAll("\\bV\\b", "ARGV[1]")
                .replaceAll("\\bT\\b", pick(List.of("ARGV[2]", "tonumber(ARGV[ 2 ])")));
    }

    private String call(String command, String arguments) {
        String quote = pick(List.of("'", "\""));
        return pick(List.of("redis.call", "redis.pcall", "redis . call ", "redis['call']"))
                + "("
                + quote
                + anyCase(command)
                + quote
                + pick(List.of(",", ", "))
                + arguments
                + ")";
    }

    private String key() {
        return "k" + random.nextInt(KEYS);
    }

    /** So long that the time of a run does not matter. */
    private String time() {
        return pick(List.of("1000", "2000"));
    }

    private String anyCase(String word) {
        return random.nextBoolean() ? word.toLowerCase(Locale.ROOT) : word.toUpperCase(Locale.ROOT);
    }

    private String pick(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }
}
