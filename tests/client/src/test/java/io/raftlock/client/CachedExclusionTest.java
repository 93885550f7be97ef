package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

/** Real threads that take a cached lock while the loop renews its tokens and gives it back. */
class CachedExclusionTest extends ThreadedClient {
    private static final int THREADS = 3;
    private static final int USES = 2_000;

    /** Guarded by the lock alone. */
    private final List<Long> tokens = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({"20000, 0", "60000000000, 0", "20000, 4", "60000000000, 4"})
    void usesNeverOverlapAndTheirTokensRise(long cacheNanos, int turns) throws Exception {
        onLoop(() -> cluster.spareTokens = 7);
        AcquireOptions options =
                AcquireOptions.defaults()
                        .cacheFor(Duration.ofNanos(cacheNanos))
                        .localHandOff(turns, Duration.ofMillis(1));
        List<FutureTask<Void>> threads = new ArrayList<>();
        for (int seed = 0; seed < THREADS; seed++) {
            Random random = new Random(seed);
            threads.add(inThread(() -> use(options, random)));
        }
        for (FutureTask<Void> thread : threads) {
            thread.get();
        }
        assertThat(tokens).hasSize(THREADS * USES).isSorted().doesNotHaveDuplicates();
    }

    private Void use(AcquireOptions options, Random random) {
        for (int use = 0; use < USES; use++) {
            lock.lockWith(options);
            tokens.add(lock.fencingToken().value());
            lock.unlock();
            if (random.nextInt(10) == 0) {
                LockSupport.parkNanos(500_000);
            }
        }
        return null;
    }
}
