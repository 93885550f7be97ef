package io.raftlock.server.history;

import static io.raftlock.server.history.Holds.entry;
import static io.raftlock.server.history.Holds.hold;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.HoldRecord.Outcome;
import io.raftlock.protocol.LockActivity;
import io.raftlock.protocol.LockActivity.Measure;
import io.raftlock.protocol.LockName;
import io.raftlock.server.LogLines;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The parts of the history that are in memory stay small under any load. */
class BoundsTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final LockName HOT = new LockName("hot");
    private static final LockName POLLED = new LockName("polled");

    private final AtomicLong dropped = new AtomicLong();
    private final EntryQueue queue = new EntryQueue(10_000, () -> {}, dropped);

    @Test
    void aQueueThatNobodyReadsDropsEntriesAndWorksAgainOnceItIsRead() {
        for (int index = 1; index <= 1_000; index++) {
            queue.ended(hold(index, "a", 1, 2, Outcome.RELEASED));
            queue.entryApplied(index - 1, index, 2);
        }
        long complete = 0;
        long bytes = 0;
        for (AppliedEntry entry = queue.poll(); entry != null; entry = queue.poll()) {
            complete += entry.isTruncated ? 0 : 1;
            bytes += entry.bytes;
        }
        queue.entryApplied(1_000, 1_001, 2);

        assertThat(bytes).isBetween(9_000L, 10_000L);
        assertThat(dropped).hasValue(1_000 - complete);
        assertThat(queue.poll().previousPosition).isEqualTo(1_000);
    }

    @Test
    void anEntryThatEndsTooManyHoldsKeepsSomeAndSaysSo() {
        for (int count = 0; count < 1_000; count++) {
            queue.ended(hold(1, "a" + count, 1, 2, Outcome.SESSION_EXPIRED));
        }
        queue.entryApplied(0, 1, 2);
        AppliedEntry entry = queue.poll();

        assertThat(entry.isTruncated).isTrue();
        assertThat(entry.endedHolds).hasSizeBetween(10, 100);
    }

    @Test
    void theBusiestLocksStandOutAmongManyNamesAndAreForgottenLater() {
        BusyLocks busy = new BusyLocks(name -> name);
        for (int count = 0; count < 50_000; count++) {
            AppliedEntry entry = entry(1, 1, 1);
            entry.grantedLocks.add(new LockName("order/" + count));
            if (count % 100 == 0) {
                entry.grantedLocks.add(HOT);
                entry.failedTries.add(POLLED);
            }
            busy.count(entry, NOW + count, NOW + count);
        }
        long now = NOW + 50_000;

        assertThat(busy.top(name -> true, Measure.GRANTS, 1, now))
                .containsExactly(new LockActivity(HOT, 500, 0, 0));
        assertThat(busy.top(name -> true, Measure.FAILED_TRIES, 10, now))
                .containsExactly(new LockActivity(POLLED, 0, 500, 0));
        assertThat(busy.top(name -> true, Measure.GRANTS, 50_000, now))
                .hasSizeLessThanOrEqualTo(2 * BusyLocks.MAX_NAMES);
        assertThat(busy.top(name -> true, Measure.GRANTS, 1, now + 400_000)).isEmpty();
    }

    @Test
    void oneSessionsLossesDoNotUseUpTheLog() {
        LossLog losses = new LossLog();
        HoldRecord many = hold(1, "many", 1, 2, Outcome.SESSION_EXPIRED);
        try (LogLines log = new LogLines(LossLog.class)) {
            for (int count = 0; count < 1_000; count++) {
                losses.lost(many, 0);
            }
            losses.lost(hold(2, "a\"b", 1, 2, Outcome.TIME_LIMIT), 0);
            assertThat(log.lines())
                    .hasSize(LossLog.LINES_PER_SESSION + 2)
                    .endsWith(
                            "lock \"a\\u{22}b\" was lost by \"job\" on \"host\", pid 1, session 2,"
                                    + " token 4096: time limit reached");

            for (int session = 3; session < 1_000; session++) {
                losses.lost(hold(session, "a", 1, 2, Outcome.FORCED), 0);
            }
            assertThat(log.lines()).hasSize(LossLog.LINES_PER_MINUTE + 1);

            losses.lost(many, TimeUnit.MINUTES.toNanos(1));
            assertThat(log.lines()).hasSize(LossLog.LINES_PER_MINUTE + 2);
        }
    }
}
