package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Patience;
import io.raftlock.server.raft.storage.DiskSpace;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class DiskWatchTest {
    private static final long MIB = 1 << 20;
    private static final long LOW = 100 * MIB;

    private long free = 1_000 * MIB;
    private boolean isReadable = true;
    private final DiskWatch watch = watch(LOW);

    private DiskWatch watch(long lowBytes) {
        return new DiskWatch(Path.of("data"), this::free, lowBytes);
    }

    private long free() throws IOException {
        if (!isReadable) {
            throw new IOException("as the test wants");
        }
        return free;
    }

    private void check() {
        watch.check();
    }

    @Test
    void spaceIsLowBelowTheLimit() {
        check();
        assertThat(watch.last()).isEqualTo(new DiskSpace(1_000 * MIB, false));
        free = LOW - 1;
        check();
        assertThat(watch.last()).isEqualTo(new DiskSpace(LOW - 1, true));
        assertThat(watch.last().free()).isEqualTo("99 MiB");
    }

    @Test
    void spaceStaysLowUntilItIsClearlyAboveTheLimit() {
        free = LOW - 1;
        check();
        free = LOW + 1;
        check();
        assertThat(watch.last().isLow()).isTrue();
        free = LOW + LOW / 4;
        check();
        assertThat(watch.last().isLow()).isFalse();
        free = LOW + 1;
        check();
        assertThat(watch.last().isLow()).isFalse();
    }

    @Test
    void unknownSpaceChangesNothing() {
        isReadable = false;
        check();
        assertThat(watch.last()).isEqualTo(DiskSpace.UNKNOWN);
        assertThat(watch.last().free()).isEqualTo("unknown");
        isReadable = true;
        free = 0;
        check();
        isReadable = false;
        check();
        assertThat(watch.last()).isEqualTo(new DiskSpace(-1, true));
    }

    @Test
    void aLimitOfZeroDisablesTheWatch() {
        free = 0;
        DiskWatch off = watch(0);
        off.check();
        assertThat(off.last()).isEqualTo(new DiskSpace(0, false));
    }

    @Test
    void aHungDiskDoesNotKeepTheNodeFromStopping() throws Exception {
        CountDownLatch asked = new CountDownLatch(1);
        CountDownLatch never = new CountDownLatch(1);
        DiskWatch stuck =
                new DiskWatch(
                        Path.of("data"),
                        () -> {
                            asked.countDown();
                            awaitWithoutInterruption(never);
                            return 0;
                        },
                        LOW);
        stuck.start(() -> {});
        assertThat(asked.await(Patience.SECONDS, TimeUnit.SECONDS)).isTrue();
        long start = System.nanoTime();
        stuck.close();
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));
        never.countDown();
    }

    private static void awaitWithoutInterruption(CountDownLatch latch) {
        while (latch.getCount() > 0) {
            try {
                latch.await();
            } catch (InterruptedException ignored) {
                // As a system call that does not return.
            }
        }
    }
}
