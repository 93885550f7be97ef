package io.raftlock.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;

/** The client's clock, on a machine whose three clocks the test moves. */
class BootClockTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    // The monotonic clock overflows during each test.
    private long monotonicNanos = Long.MAX_VALUE - MILLI / 2;
    private long wallNanos = 1_800_000_000 * SECOND;
    private long uptimeNanos = 500 * SECOND;

    private boolean isUptimeReadable = true;
    private long nextReadTakesNanos;
    private int uptimeReads;

    private BootClock clock = newClock();
    private final long startNanos = clock.nanoTime();

    private BootClock newClock() {
        return new BootClock(() -> monotonicNanos, () -> wallNanos / MILLI, this::readUptime);
    }

    private long readUptime() throws IOException {
        uptimeReads++;
        if (!isUptimeReadable) {
            throw new IOException("Too many open files");
        }
        run(nextReadTakesNanos);
        nextReadTakesNanos = 0;
        return uptimeNanos - uptimeNanos % (10 * MILLI);
    }

    private void run(long nanos) {
        monotonicNanos += nanos;
        wallNanos += nanos;
        uptimeNanos += nanos;
    }

    /** Takes one more millisecond, which all clocks count. */
    private void suspend(long nanos) {
        wallNanos += nanos;
        uptimeNanos += nanos;
        run(MILLI);
    }

    private void assertElapsedSeconds(long seconds) {
        assertThat(Duration.ofNanos(clock.nanoTime() - startNanos))
                .isCloseTo(Duration.ofSeconds(seconds), Duration.ofMillis(20));
    }

    @Test
    void theFirstReadingAfterEachSuspendIncludesIt() {
        suspend(25 * SECOND);
        assertElapsedSeconds(25);
        run(2 * SECOND);
        suspend(3_600 * SECOND);
        assertElapsedSeconds(3_627);
    }

    @ParameterizedTest
    @ValueSource(longs = {-86_400, -1, 1, 86_400})
    void settingTheWallClockAddsNoTimeAndHidesNoSuspend(long stepSeconds) {
        wallNanos += stepSeconds * SECOND;
        run(7 * MILLI);
        assertThat(clock.nanoTime() - startNanos).isEqualTo(7 * MILLI);

        suspend(25 * SECOND);
        wallNanos += stepSeconds * SECOND;
        assertElapsedSeconds(25);
    }

    @Test
    void theUptimeIsReadOnlyWhenTheWallClockHasMoved() {
        uptimeReads = 0;
        for (int i = 0; i < 1_000; i++) {
            if (i == 500) {
                suspend(SECOND);
            }
            run(7_654_321);
            long _ = clock.nanoTime();
        }
        assertThat(uptimeReads).isOne();
    }

    @Test
    void aPauseWhileTheUptimeIsReadIsNoSuspend() {
        wallNanos += 60 * SECOND;
        run(MILLI);
        nextReadTakesNanos = 5 * SECOND;

        assertThat(clock.suspendedNanos()).isZero();
        assertElapsedSeconds(5);
    }

    @Test
    void aSuspendIsCountedOnceTheUptimeCanBeReadAgain() {
        isUptimeReadable = false;
        suspend(25 * SECOND);
        assertElapsedSeconds(0);

        isUptimeReadable = true;
        run(SECOND);
        assertElapsedSeconds(26);
    }

    @Test
    void withoutAnUptimeItIsTheMonotonicClock() {
        isUptimeReadable = false;
        clock = newClock();
        suspend(25 * SECOND);
        assertElapsedSeconds(0);

        uptimeReads = 0;
        run(SECOND);
        assertElapsedSeconds(1);
        assertThat(uptimeReads).isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theClockOfTheProcessCountsSuspendsOnLinux() {
        assertThat(BootClock.SYSTEM.countsSuspends()).isTrue();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void anInterruptedThreadReadsTheUptimeOfLinuxInNanoseconds() throws Exception {
        long beforeNanos = BootClock.readProcUptime();
        Thread.sleep(50);
        Thread.currentThread().interrupt();
        try {
            assertThat(BootClock.readProcUptime() - beforeNanos).isBetween(30 * MILLI, 45 * SECOND);
        } finally {
            boolean _ = Thread.interrupted();
        }
    }
}
