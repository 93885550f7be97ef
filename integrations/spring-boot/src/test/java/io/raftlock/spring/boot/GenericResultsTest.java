package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.reactivex.Single;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.transaction.annotation.Transactional;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Work that is deferred behind a return type which does not show it. */
class GenericResultsTest extends LedgerTests {
    @Autowired private Template template;

    static class Template {
        @Locked(LOCK)
        @Transactional
        public <T> T call(Supplier<T> work) {
            return work.get();
        }
    }

    @Test
    void unfinishedWorkIsRefusedAndRolledBack() {
        CompletableFuture<String> future = new CompletableFuture<>();
        Callable<String> callable = () -> "later";

        for (Object deferred :
                List.of(
                        future,
                        new CompletableFuture<>().minimalCompletionStage(),
                        callable,
                        Single.just(1))) {
            Supplier<Object> work =
                    () -> {
                        deposit();
                        return deferred;
                    };
            assertThatThrownBy(() -> template.call(work)).hasMessageContaining("without the lock");
        }

        assertThat(future).isCancelled();
        assertThat(balance()).isZero();
    }

    @Test
    void aCompletedFutureIsAValue() {
        assertThat(template.call(() -> CompletableFuture.completedFuture(1)).join()).isOne();
    }

    @Test
    void aStreamIsReadUnderTheLock() {
        Stream<Boolean> stream = template.call(() -> Stream.of(1).map(each -> isLocked()));

        assertThat(stream).containsExactly(true);
    }
}
