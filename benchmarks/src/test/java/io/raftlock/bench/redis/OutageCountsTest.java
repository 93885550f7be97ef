package io.raftlock.bench.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.bench.redis.Finding.Kind;
import io.raftlock.bench.redis.OutageRun.Fault;
import io.raftlock.bench.redis.OutageRun.Result;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;

class OutageCountsTest {
    private static final long SECOND = 1_000_000_000;

    private final LockLedger ledger = new LockLedger();

    @Test
    void aGrantDuringAnotherHoldersLeaseIsAnOverlap() {
        ledger.acquired("a", "holder", 0);
        ledger.acquired("a", "waiter", 29 * SECOND);

        assertThat(kinds()).containsExactly(Kind.OVERLAP);
    }

    @Test
    void aGrantAfterAReleaseOrAfterTheLeaseIsNoOverlap() {
        ledger.acquired("released", "holder", 0);
        ledger.acquired("expired", "holder", 0);
        ledger.releasing("released", "holder");
        ledger.acquired("released", "waiter", SECOND);
        ledger.acquired("expired", "waiter", 30 * SECOND);

        assertThat(kinds()).isEmpty();
    }

    @Test
    void aWaiterOversleepsUnlessItWakesWithinFiveSecondsOrThrows() {
        List.of("prompt", "late", "asleep", "threw").forEach(lock -> ledger.released(lock, SECOND));
        ledger.waiterWoke("prompt", 6 * SECOND);
        ledger.waiterWoke("late", 6 * SECOND + 1);
        ledger.waiterThrew("threw", new IllegalStateException());

        assertThat(kinds()).containsExactly(Kind.WAITER_THREW, Kind.OVERSLEPT, Kind.OVERSLEPT);
    }

    @Test
    void aCallerOrALockCountsOnce() {
        List.of("a", "a", "b").forEach(ledger::surplusHold);
        ledger.lost("a", "no longer renewed");
        ledger.lost("a", "gone");

        assertThat(kinds()).containsExactly(Kind.SURPLUS_HOLD, Kind.SURPLUS_HOLD, Kind.LOST);
    }

    @Test
    void exceptionsThatDifferOnlyInNumbersAndArgumentsAreOneKind() {
        Throwable cause = new IOException("refused");
        ledger.callerThrew("lock", new IllegalStateException("late by 3 s. Command: a", cause));
        ledger.callerThrew("lock", new IllegalStateException("late by 12 s. Command: b", cause));
        List<Finding> sent =
                ledger.findings().stream().map(Finding::line).map(Finding::parse).toList();

        assertThat(OutageReport.causes(new Result("3.52.0", 1, sent)))
                .containsExactly(
                        "   2 callers' exceptions: lock: IllegalStateException: late by N s, caused"
                                + " by IOException: refused");
    }

    @Test
    void theReportSumsTheRepeatsOfEachSystem() {
        Finding lost = new Finding(Kind.LOST, "gone");
        Finding overlap = new Finding(Kind.OVERLAP, "b got a");
        OutageReport report = new OutageReport();
        report.add("redis", Fault.KILL, new Result("3.52.0", 1, List.of(lost, overlap)));
        report.add("redis", Fault.KILL, new Result("3.52.0", 1, List.of(lost, lost)));
        report.add("raft-lock", Fault.KILL, new Result("3.52.0", 1, List.of(lost)));

        assertThat(report.table().lines().skip(2))
                .containsExactly(
                        "| leader killed | 3.52.0 | raft-lock | 1 | 0 | 0 | 0 | 0 | 1 | 0 |",
                        "| leader killed | 3.52.0 | redis | 2 | 0 | 0 | 0 | 0 | 3 | 1 |");
        assertThat(report.hasOverlap("redis")).isTrue();
        assertThat(report.hasOverlap("raft-lock")).isFalse();
    }

    private List<Kind> kinds() {
        return ledger.findings().stream().map(Finding::kind).toList();
    }
}
