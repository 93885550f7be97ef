package io.raftlock.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class RenewalPartsTest {
    private static final CompletableFuture<Reply> DONE =
            CompletableFuture.completedFuture(new Reply.Array(List.of(new Reply.Int(1))));
    private static final CompletableFuture<Reply> REFUSED =
            CompletableFuture.failedFuture(new Refusal("TRYAGAIN later"));
    private static final CompletableFuture<Reply> UNKNOWN =
            CompletableFuture.failedFuture(new UnknownOutcome());

    private static Renewal renewalIf(String condition) {
        String script =
                "local r = {} for i = 1, #KEYS do table.insert(r, "
                        + condition
                        + " and redis.call('expire', KEYS[i], 9)) end return r";
        return Renewal.of(
                KeyNames.DEFAULT, new Scripts().evaluator(List.of("EVAL", script, "2", "a", "b")));
    }

    private static Reply run(CompletableFuture<Reply> first, CompletableFuture<Reply> second) {
        Iterator<CompletableFuture<Reply>> replies = List.of(first, second).iterator();
        return renewalIf("redis.call('hexists', KEYS[i], 'me') == 1")
                .toTask(part -> replies.next().copy())
                .work()
                .get()
                .join();
    }

    @Test
    void aRenewalIsRefusedOnlyIfAllItsPartsAre() {
        assertThatThrownBy(() -> run(REFUSED, REFUSED)).hasCauseInstanceOf(Refusal.class);
        assertThatThrownBy(() -> run(REFUSED, DONE)).hasCauseInstanceOf(UnknownOutcome.class);
        assertThatThrownBy(() -> run(REFUSED, UNKNOWN)).hasCauseInstanceOf(UnknownOutcome.class);
    }

    @Test
    void aScriptOnPlainKeysStaysAtomic() {
        assertThat(renewalIf("redis.call('get', KEYS[i]) == 'me'")).isNull();
    }

    @Test
    void aRevokedRightLosesOnlyItsOwnLock() {
        assertThat(run(CompletableFuture.failedFuture(new Refusal("NOPERM no right")), DONE))
                .isEqualTo(new Reply.Array(List.of(Reply.NIL, new Reply.Int(1))));
    }
}
