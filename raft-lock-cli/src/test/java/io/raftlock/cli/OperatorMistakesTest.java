package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Effort;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Random sequences of an operator's mistakes on real nodes. A seed fixes the commands, but not
 * their timing. {@code -Dmistakes.sequences=100} runs more, and {@code -Dmistakes.seed} sets the
 * first seed.
 */
class OperatorMistakesTest {
    /** A sequence mostly waits, for elections and grace periods. */
    private static final int AT_ONCE = Integer.getInteger("mistakes.parallel", 6);

    private static final int SEQUENCES =
            Integer.getInteger("mistakes.sequences", Math.max(2, Effort.scale(6)));
    private static final long FIRST_SEED = Long.getLong("mistakes.seed", 1);

    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();

    @TempDir private Path folder;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void noSequenceGivesTwoHoldersALowerTokenOrAGreenStatusOnASplit() throws Exception {
        List<Callable<String>> sequences = new ArrayList<>();
        for (int at = 0; at < SEQUENCES; at++) {
            long seed = FIRST_SEED + at;
            sequences.add(() -> play(seed));
        }
        List<String> failures = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            for (Future<String> played : threads.invokeAll(sequences)) {
                failures.add(played.get());
            }
        } finally {
            threads.shutdownNow();
        }
        failures.removeIf(String::isEmpty);
        System.out.printf("%d sequences, %d failed: %s%n", SEQUENCES, failures.size(), counts);
        assertThat(failures).isEmpty();
    }

    /** Returns what went wrong, or an empty string. */
    private String play(long seed) throws IOException, InterruptedException {
        TiredOperator operator = new TiredOperator(seed, folder.resolve("seed-" + seed));
        try (operator) {
            operator.play();
        } catch (AssertionError | RuntimeException stuck) {
            operator.violations.add(stuck.toString());
        }
        operator.counts.forEach((what, count) -> counts.merge(what, count, Integer::sum));
        return operator.violations.isEmpty()
                ? ""
                : "seed %d: %s%n    %s%n"
                        .formatted(
                                seed, operator.violations, String.join("\n    ", operator.history));
    }
}
