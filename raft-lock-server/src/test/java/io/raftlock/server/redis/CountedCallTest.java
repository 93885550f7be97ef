package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class CountedCallTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    true  | if redis.call('hexists', 'a', 'me') == 1 then redis.call('expire', 'a', 9) end
                    true  | if redis.call('del', 'a') == 1 then redis.call('publish', 'redisson_lock__channel:{a}', 0) end
                    false | if redis.call('del', 'a') == 1 then redis.call('set', 'redisson_unlock_latch:{a}:1', 1, 'px', 9) end
                    false | return redis.call('hexists', 'a', 'me')
                    false | return redis.call('del', 'a')
                    """)
    void onlyTheWritesOfOldRedissonGetNoTryAgain(boolean hangsUp, String script) {
        Plan plan =
                new Plan(
                        KeyNames.DEFAULT,
                        new Scripts().evaluator(List.of("EVAL", script, "1", "a")));
        Refusal temporary = new Refusal("TRYAGAIN later");
        Refusal denial = new Refusal("NOPERM never");

        assertThat(CountedCall.replyToEval(temporary, plan))
                .isEqualTo(hangsUp ? Reply.HANG_UP : temporary.reply());
        assertThat(CountedCall.replyToEval(denial, plan)).isEqualTo(denial.reply());
    }
}
