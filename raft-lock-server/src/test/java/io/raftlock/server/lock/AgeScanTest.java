package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.Request;
import io.raftlock.server.format.Formats;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

class AgeScanTest {
    private static final long NOW_MILLIS = 10_000;

    private final TestLog log = TestLog.inFormat(Formats.NEWEST);
    private final TestSession session = log.open();

    /** When each wait began, by its request number. */
    private final Map<Long, Long> arrivals = new HashMap<>();

    @BeforeEach
    void startTheClock() {
        log.advanceMillis(1_000);
    }

    private AgeScan newScan(String... ignoredPrefixes) {
        return new AgeScan(
                List.of(ignoredPrefixes),
                NOW_MILLIS,
                wait -> arrivals.getOrDefault(wait.number(), 0L));
    }

    private boolean advance(AgeScan scan) {
        return scan.advance(reader -> reader.accept(log.machine().inventory()));
    }

    private AgeScan scan(String... ignoredPrefixes) {
        AgeScan scan = newScan(ignoredPrefixes);
        assertThat(advance(scan)).isFalse();
        return scan;
    }

    private long hold(Request.Acquire acquire) {
        log.apply(acquire);
        log.advanceMillis(1_000);
        return log.token(acquire);
    }

    private void queue(Request.Acquire acquire, long arrivalMillis) {
        log.apply(acquire);
        assertThat(log.waits(acquire)).isTrue();
        arrivals.put(acquire.number(), arrivalMillis);
    }

    @Test
    void aRepeatedResultKeepsAgeing() {
        hold(session.acquire("first"));
        queue(session.acquire("first", 2), 3_000);
        AgeScan later = new AgeScan(List.of(), NOW_MILLIS + 500, wait -> 0);

        later.repeat(scan());

        assertThat(later.holdMillis()).isEqualTo(9_500);
        assertThat(later.waitMillis()).isEqualTo(7_500);
    }

    @Test
    void aLockThatPassesToAWaiterIsNoLongerTheOldest() {
        long token = hold(session.acquire("first"));
        hold(session.acquire("second"));
        queue(session.acquire("first", 2), 3_000);
        assertThat(scan().holdMillis()).isEqualTo(9_000);
        assertThat(scan().waitMillis()).isEqualTo(7_000);

        log.apply(session.release("first", token));
        log.restart();
        assertThat(scan().holdMillis()).isEqualTo(8_000);
        assertThat(scan().waitMillis()).isZero();
    }

    @Test
    void ignoredLocksCountNeitherTheirHoldsNorTheirWaits() {
        hold(session.acquire("elections/alone"));
        hold(session.acquire("standby/contended"));
        queue(session.acquire("standby/contended", 2), 3_000);
        assertThat(scan("elections/", "standby/").holdMillis()).isZero();
        assertThat(scan("elections/", "standby/").waitMillis()).isZero();

        hold(session.acquire("jobs/elections/"));
        assertThat(scan("elections/", "standby/").holdMillis()).isEqualTo(7_000);
    }

    @Test
    void aSharedLockIsAsOldAsItsOldestHold() {
        long token = hold(session.acquire("shared", 1, LockMode.READ));
        hold(session.acquire("shared", 2, LockMode.READ));
        assertThat(scan().holdMillis()).isEqualTo(9_000);
        log.apply(session.release("shared", 1, token));
        assertThat(scan().holdMillis()).isEqualTo(8_000);
    }

    @Test
    void anUpgradeHidesNoOlderWait() {
        hold(session.acquire("shared", 1, LockMode.READ));
        hold(session.acquire("shared", 2, LockMode.READ));
        queue(session.acquire("shared", 3, LockMode.WRITE), 3_000);
        queue(session.acquire("shared", 1, LockMode.WRITE), 4_000);
        assertThat(scan().waitMillis()).isEqualTo(7_000);
    }

    @Test
    void aWaitWhoseStartIsUnknownAgesFromTheFirstScanThatSeesIt() {
        hold(session.acquire("lock"));
        queue(session.acquire("lock", 2), 0);
        AgeScan previous = scan();
        assertThat(previous.waitMillis()).isZero();
        for (long passedMillis : List.of(2_000L, 4_000L)) {
            AgeScan next = new AgeScan(List.of(), NOW_MILLIS + passedMillis, wait -> 0);
            next.follow(previous);
            assertThat(advance(next)).isFalse();
            assertThat(next.waitMillis()).isEqualTo(passedMillis);
            previous = next;
        }
    }

    @Test
    void aDetachedHoldCountsButNotACachedOneOrWhatIsLeftOfAMinimumHold() {
        hold(session.cache("cached"));
        log.apply(session.release("released", hold(session.holdAtLeast("released", 60_000))));
        assertThat(log.machine().holdCount()).isEqualTo(2);
        assertThat(scan().holdMillis()).isZero();

        log.apply(session.detach("detached", hold(session.acquire("detached")), 60_000, 7));
        assertThat(scan().holdMillis()).isEqualTo(7_000);
    }

    @Test
    void aScanTakesOneBatchAtATimeAndSurvivesChangesInBetween() {
        long token = hold(session.acquire("ignored/first"));
        log.applyEntry(
                IntStream.range(0, LockScan.MAX_LOCKS)
                        .mapToObj(each -> Command.of(session.acquire("ignored/" + each)))
                        .toArray(Command[]::new));
        hold(session.acquire("last"));

        AgeScan scan = newScan("ignored/");
        assertThat(advance(scan)).isTrue();
        assertThat(scan.holdMillis()).isZero();
        log.apply(session.release("ignored/first", token));
        assertThat(advance(scan)).isFalse();
        assertThat(scan.holdMillis()).isEqualTo(8_000);
    }
}
