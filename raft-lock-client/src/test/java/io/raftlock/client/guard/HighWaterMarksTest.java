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
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Marks in memory. */
class HighWaterMarksTest {
    private final HighWaterMarks marks = new HighWaterMarks(3);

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
    void theOldestMarkIsForgottenFirstAndNothingBelowItPassesForUnknownLocks() {
        check("a", 10);
        check("b", 20);
        check("c", 30);
        assertThat(passes("a", 9)).isFalse();
        check("d", 40);
        assertThat(passes("a", 9)).isFalse();
        assertThat(passes("e", 9)).isFalse();
        assertThat(passes("a", 10)).isTrue();
        assertThat(passes("b", 19)).isFalse();
        assertThat(passes("b", 20)).isTrue();
        assertThat(passes("new", 50)).isTrue();
    }

    @Test
    void noStaleTokenPassesHoweverManyLocksThereAre() {
        Random random = new Random(7);
        Map<String, Long> highest = new HashMap<>();
        int passed = 0;
        for (long grant = 1; grant <= 20_000; grant++) {
            String lock = "lock " + random.nextInt(10);
            long token = random.nextInt(4) == 0 ? Math.max(0, grant - random.nextInt(50)) : grant;
            if (passes(lock, token)) {
                passed++;
                assertThat(token).isGreaterThanOrEqualTo(highest.getOrDefault(lock, 0L));
                highest.put(lock, token);
            } else {
                assertThat(token).as("a new grant always passes").isLessThan(grant);
            }
        }
        assertThat(passed).isGreaterThan(15_000);
    }

    @Test
    void aLimitBelowOneIsRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> new HighWaterMarks(0));
        assertThat(passes("a", 0)).isTrue();
        assertThatIllegalArgumentException().isThrownBy(() -> check("", 1));
    }

    @Test
    void aCachedLockThatIsInUseKeepsItsMarkAlthoughItsTokensAreOld() {
        for (int use = 1; use <= 10; use++) {
            assertThat(passes("cached", use)).isTrue();
            check("other/" + use, 1_000 + use);
        }
    }
}
