package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;

/** What tests require of an exception, for AssertJ's {@code satisfies}. */
final class Failures {
    private Failures() {}

    static Consumer<Throwable> refusedWith(RefusalCode code) {
        return thrown ->
                assertThat(thrown)
                        .isInstanceOfSatisfying(
                                LockRefusedException.class,
                                refused -> assertThat(refused.code()).isEqualTo(code));
    }

    static Consumer<Throwable> lostBy(LossReason reason) {
        return thrown ->
                assertThat(thrown)
                        .isInstanceOfSatisfying(
                                LockLostException.class,
                                lost -> assertThat(lost.reason()).isEqualTo(reason));
    }
}
