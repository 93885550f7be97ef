package io.raftlock.client.guard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.FencingToken;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** The marks in memory, beside a cluster that says what the test wants. */
class HighWaterMarksTest {
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private BiConsumer<String, Long> cluster = (_, _) -> {};
    private final HighWaterMarks marks =
            new HighWaterMarks(
                    3,
                    (name, token) -> {
                        asked.add(name.value());
                        cluster.accept(name.value(), token.value());
                    });

    private void check(String lock, long token) {
        marks.check(lock, new FencingToken(token));
    }

    private boolean passes(String lock, long token) {
        try {
            check(lock, token);
            return true;
        } catch (StaleTokenException refused) {
            assertThat(refused.token().value()).isEqualTo(token);
            assertThat(refused.highest().value()).isGreaterThan(token);
            return false;
        }
    }

    @Test
    void equalAndHigherTokensPassAndLowerOnesDoNot() {
        check("a", 10);
        check("a", 10);
        check("a", 20);
        assertThat(passes("a", 19)).isFalse();
        assertThat(passes("b", 19)).isTrue();
        assertThat(passes("a", 20)).isTrue();
    }

    @Test
    void aTaskRunsOnlyUnderATokenThatPasses() throws Exception {
        List<String> ran = new ArrayList<>();
        marks.run("a", new FencingToken(20), () -> ran.add("run"));
        assertThat(marks.call("a", new FencingToken(20), () -> "result")).isEqualTo("result");
        assertThatThrownBy(() -> marks.run("a", new FencingToken(10), () -> ran.add("stale")))
                .isInstanceOf(StaleTokenException.class);
        assertThatThrownBy(() -> marks.call("a", new FencingToken(10), () -> ran.add("stale")))
                .isInstanceOf(StaleTokenException.class);
        assertThat(ran).containsExactly("run");
    }

    @Test
    void whatATaskThrowsComesOutAndTheMarkStays() {
        assertThatThrownBy(
                        () ->
                                marks.call(
                                        "a",
                                        new FencingToken(20),
                                        () -> {
                                            throw new IOException("disk full");
                                        }))
                .isInstanceOf(IOException.class);
        assertThat(passes("a", 10)).isFalse();
        assertThat(passes("a", 20)).isTrue();
    }

    @Test
    void aLaterHolderWaitsForTheWriteOfAnEarlierOne() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(2);
        try {
            CountDownLatch started = new CountDownLatch(1);
            CountDownLatch go = new CountDownLatch(1);
            List<Integer> written = new ArrayList<>();
            Future<Boolean> earlier =
                    threads.submit(
                            () ->
                                    marks.call(
                                            "a",
                                            new FencingToken(10),
                                            () -> {
                                                started.countDown();
                                                go.await();
                                                return written.add(10);
                                            }));
            started.await();
            Future<?> later =
                    threads.submit(
                            () -> marks.run("a", new FencingToken(20), () -> written.add(20)));
            assertThat(passes("b", 1)).isTrue();
            assertThat(later.isDone()).isFalse();
            go.countDown();
            earlier.get(1, TimeUnit.MINUTES);
            later.get(1, TimeUnit.MINUTES);
            assertThat(written).containsExactly(10, 20);
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void theClusterIsAskedOnlyAboutLocksWithoutAMark() {
        for (String lock : List.of("a", "b", "c", "a", "d", "a", "c", "b")) {
            check(lock, 10);
        }
        assertThat(asked).containsExactly("a", "b", "c", "d", "b");
    }

    @Test
    void aForgottenMarkSaysNothingAboutOtherLocks() {
        for (int lock = 0; lock < 10; lock++) {
            check("other/" + lock, 1_000);
        }
        assertThat(passes("a", 1)).isTrue();
    }

    @Test
    void aRejectedTokenLeavesNoMarkAndDisplacesNone() {
        check("a", 10);
        cluster =
                (lock, token) -> {
                    throw StaleTokenException.replaced(lock, new FencingToken(token), 1_000);
                };
        for (int lock = 0; lock < 10; lock++) {
            assertThat(passes("other/" + lock, 999)).isFalse();
            assertThat(passes("other/" + lock, 999)).isFalse();
        }
        assertThat(marks.size()).isEqualTo(1);
        assertThat(passes("a", 10)).isTrue();
    }

    @Test
    void anOutdatedAnswerIsComparedWithWhatWasAcceptedWhileItWasAwaited() {
        cluster =
                (_, token) -> {
                    if (token == 10) {
                        check("a", 20);
                        List.of("b", "c", "d", "e").forEach(other -> check(other, 30));
                    }
                };
        assertThat(passes("a", 10)).isFalse();
    }

    @Test
    void aCallThatWaitsForTheClusterDelaysNoOther() {
        cluster =
                (_, token) -> {
                    if (token == 10) {
                        CompletableFuture.runAsync(() -> check("a", 20))
                                .orTimeout(1, TimeUnit.MINUTES)
                                .join();
                    }
                };
        assertThat(passes("a", 10)).isFalse();
    }

    @Test
    void noStaleTokenPassesAndNoHolderIsRejectedHoweverManyLocksThereAre() {
        Random random = new Random(7);
        Map<String, Long> holders = new HashMap<>();
        Map<String, Long> accepted = new HashMap<>();
        cluster =
                (lock, token) -> {
                    if (token < holders.get(lock)) {
                        throw StaleTokenException.replaced(
                                lock, new FencingToken(token), holders.get(lock));
                    }
                };
        for (int request = 0; request < 5_000; request++) {
            String lock = "lock " + random.nextInt(10);
            long holder = holders.merge(lock, (long) random.nextInt(3), Long::sum);
            long token = Math.max(0, holder - random.nextInt(4));
            if (passes(lock, token)) {
                assertThat(token).isGreaterThanOrEqualTo(accepted.getOrDefault(lock, 0L));
                accepted.put(lock, token);
            } else {
                assertThat(token).isLessThan(holder);
            }
            assertThat(marks.size()).isLessThanOrEqualTo(3);
        }
    }

    @Test
    void aLimitBelowOneAndAnInvalidNameAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new HighWaterMarks(0, (_, _) -> {}));
        assertThatIllegalArgumentException().isThrownBy(() -> check("", 1));
    }
}
