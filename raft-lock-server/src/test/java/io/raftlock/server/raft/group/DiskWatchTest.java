package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Patience;
import io.raftlock.server.raft.storage.DiskSpace;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class DiskWatchTest {
    private static final long MIB = 1 << 20;
    private static final long LOW = 100 * MIB;

    private long free = 1_000 * MIB;
    private boolean isReadable = true;
    private boolean isLeading = true;
    private boolean isTaken = true;
    private long nowSeconds = 5_000;

    private final List<Long> transferredAt = new ArrayList<>();
    private final DiskWatch watch = watch(LOW);

    private DiskWatch watch(long lowBytes) {
        return new DiskWatch(
                Path.of("data"),
                this::free,
                lowBytes,
                () -> isLeading,
                () -> {
                    transferredAt.add(nowSeconds);
                    return isTaken;
                });
    }

    private long free() throws IOException {
        if (!isReadable) {
            throw new IOException("as the test wants");
        }
        return free;
    }

    private void check() {
        watch.check(Duration.ofSeconds(nowSeconds).toNanos());
    }

    /** Checks each second, as the watch's own thread does. */
    private void checkFor(Duration time) {
        for (long end = nowSeconds + time.toSeconds(); nowSeconds < end; nowSeconds++) {
            check();
        }
    }

    @Test
    void aLeaderWithSpaceKeepsLeadership() {
        checkFor(Duration.ofHours(1));
        assertThat(transferredAt).isEmpty();
        assertThat(watch.last()).isEqualTo(new DiskSpace(1_000 * MIB, false));
    }

    @Test
    void aLeaderWithLittleSpaceTransfersLeadershipAtOnce() {
        check();
        free = LOW - 1;
        check();
        assertThat(transferredAt).containsExactly(nowSeconds);
        assertThat(watch.last()).isEqualTo(new DiskSpace(LOW - 1, true));
        assertThat(watch.last().free()).isEqualTo("99 MiB");
    }

    @Test
    void aFollowerTransfersNothing() {
        isLeading = false;
        free = 0;
        checkFor(Duration.ofMinutes(1));
        assertThat(transferredAt).isEmpty();
        assertThat(watch.last().isLow()).isTrue();
        isLeading = true;
        check();
        assertThat(transferredAt).containsExactly(nowSeconds);
    }

    @Test
    void leadershipThatComesBackIsTransferredAtGrowingIntervals() {
        free = 0;
        checkFor(Duration.ofHours(1));
        assertThat(intervals()).startsWith(2L, 4L, 8L, 16L, 32L, 64L, 128L, 256L, 512L, 600L, 600L);
        assertThat(transferredAt).hasSizeLessThan(16);
    }

    @Test
    void failedTransfersAreRetriedAtGrowingIntervals() {
        free = 0;
        isTaken = false;
        checkFor(Duration.ofMinutes(1));
        assertThat(intervals()).containsExactly(2L, 4L, 8L, 16L);
    }

    private List<Long> intervals() {
        List<Long> intervals = new ArrayList<>();
        for (int at = 1; at < transferredAt.size(); at++) {
            intervals.add(transferredAt.get(at) - transferredAt.get(at - 1));
        }
        return intervals;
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
        nowSeconds++;
        free = LOW - 1;
        check();
        assertThat(transferredAt).as("at once again").hasSize(2);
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
        assertThat(transferredAt).hasSize(1);
    }

    @Test
    void aLimitOfZeroDisablesTheWatch() {
        free = 0;
        DiskWatch off = watch(0);
        off.check(0);
        assertThat(off.last()).isEqualTo(new DiskSpace(0, false));
        assertThat(transferredAt).isEmpty();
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
                        LOW,
                        () -> true,
                        () -> true);
        stuck.start();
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
