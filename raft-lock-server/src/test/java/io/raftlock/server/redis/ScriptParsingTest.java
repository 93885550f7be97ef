package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftlock.protocol.KeyTransaction;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

class ScriptParsingTest {
    private static final List<String> ARGUMENTS = List.of("secret-value", "1000");

    private static KeyTransaction plan(String script, int keys) {
        List<String> names = IntStream.range(0, keys).mapToObj(key -> "k" + key).toList();
        Lua.Block parsed = LuaParser.parse(script);
        return new Plan(
                        KeyNames.DEFAULT,
                        branch -> new LuaWalk(branch, names, ARGUMENTS).resultOf(parsed))
                .transaction();
    }

    @Property
    void allSpellingsOfAScriptGiveOneTransaction(@ForAll long seed) {
        for (String template : RandomCommands.SCRIPTS) {
            assertThat(plan(new RandomCommands(seed).spell(template), 2))
                    .isEqualTo(plan(new RandomCommands(0).spell(template), 2));
        }
    }

    @Property(tries = 5_000)
    void aDamagedScriptIsPlannedOrRefusedWithoutShowingTheValue(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<String> all = RandomCommands.SCRIPTS;
        String whole = new RandomCommands(seed).spell(all.get(random.nextInt(all.size())));
        StringBuilder script = new StringBuilder(whole);
        for (int cuts = 1 + random.nextInt(3); cuts > 0; cuts--) {
            int at = random.nextInt(script.length());
            int from = random.nextInt(whole.length());
            script.replace(
                    at,
                    at + random.nextInt(6),
                    whole.substring(from, Math.min(whole.length(), from + random.nextInt(12))));
        }
        Throwable thrown = catchThrowable(() -> plan(script.toString(), 2));
        if (thrown != null) {
            assertThat(thrown).isInstanceOf(Refusal.class).hasMessageNotContaining("secret-value");
        }
    }

    @Test
    void aReleaseOfEachOfTheMostKeysHasOneStepForEach() {
        String script =
                "local n = 0 for _, k in ipairs(KEYS) do if redis.call('get', k) == ARGV[1] then redis.call('del', k) n = n + 1 end end return n";
        assertThat(plan(script, KeyTransaction.MAX_KEYS).steps()).hasSize(KeyTransaction.MAX_KEYS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    return redis.call('hset', KEYS[1], 'f', 1)                        | calls HSET
                    if ARGV then redis.call('publish', 'c', 1) end                    | calls PUBLISH
                    return redis.call('in' .. 'cr', KEYS[1])                          | calls INCR
                    local function ipairs(list) return 1 end                          | redefines ipairs
                    return redis.call('set', KEYS[1], ARGV[1], 'px', 9)               | without a condition
                    if redis.call('get', KEYS[1]) then redis.call('set', KEYS[1], 1) end | without a condition
                    return redis.call('get', KEYS[1]) + 1                             | value of a key
                    return redis.call('pttl', KEYS[1]) * 2                            | TTL
                    return redis.call('get', KEYS[9])                                 | nil
                    while true do end                                                 | 'while'
                    for i = 1, 1e13 do end                                            | too many loops
                    local function f() return f() end return f()                      | too deeply
                    local s = 'x' for i = 1, 99 do s = s .. s end                     | 1024 bytes
                    local t = {} t[1] = t return t                                    | too large
                    x = 1                                                             | global
                    return os.time()                                                  | 'os'
                    return 'open                                                      | unterminated
                    """)
    void anythingElseIsRefused(String script, String why) {
        assertThatExceptionOfType(Refusal.class)
                .isThrownBy(() -> plan(script, 1))
                .withMessageContaining(why);
    }

    @Test
    void deepAndLongScriptsDoNotOverflowTheStack() {
        for (String script :
                List.of(
                        "return " + "(".repeat(400) + "1" + ")".repeat(400),
                        "return 1" + "+1".repeat(450),
                        "return KEYS" + "[1]".repeat(300) + "()",
                        "return 1" + " ".repeat(LuaParser.MAX_SCRIPT_BYTES))) {
            assertThatExceptionOfType(UnsupportedScript.class).isThrownBy(() -> plan(script, 1));
        }
    }
}
