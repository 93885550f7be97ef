package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Whoever waits for long finds the holder in the log. */
class LongWaitTest extends SimulatedClient {
    private static final Duration THRESHOLD = Duration.ofSeconds(30);

    @RegisterExtension final CaughtLog log = new CaughtLog("session.LongWaits", Level.WARN);

    @Test
    void oneWarningNamesTheLockTheTimeThePlaceAndTheHolder() {
        // The time 0 of the cluster's clock stands for "unknown".
        loop.advance(ROUND_TRIP);
        server.strangerLocks("k");
        server.strangerLocks("k");
        lock.acquireAsync();
        loop.advance(THRESHOLD);
        assertThat(log.lines()).isEmpty();
        loop.advance(PERIOD_IN_QUEUE);
        assertThat(log.lines())
                .singleElement()
                .asString()
                .matches(
                        "still waiting for the lock \"k\" after 3[01] s, at place"
                                + " 2 of 2; held for 3[01] s by \"stranger\" on host, pid 1");
        loop.advance(THRESHOLD.multipliedBy(3));
        assertThat(log.lines()).hasSize(1);
    }

    @Test
    void aProgramThatWaitsForItselfIsToldSo() {
        grant();
        lock.acquireAsync();
        loop.advance(Duration.ofSeconds(10));
        lock.acquireAsync();
        loop.advance(THRESHOLD.plus(PERIOD_IN_QUEUE));
        assertThat(log.lines()).hasSize(2).allMatch(line -> line.endsWith("(this client)"));
        assertThat(log.lines().get(0)).contains("at place 1 of 2");
        assertThat(log.lines().get(1)).contains("at place 2 of 2");
    }

    @Test
    void theProgramSetsWhatIsLong() {
        RaftLockClient hasty = build(builder().longWaitThreshold(Duration.ofSeconds(5)), 3);
        server.strangerLocks("k");
        hasty.lock("k").acquireAsync();
        loop.advance(Duration.ofSeconds(7));
        assertThat(log.lines()).hasSize(1);
    }

    @Test
    void manyWaitsForOneLockAreOneWarningAndThoseForManyLocksComeInTurn() {
        for (int at = 0; at < 25; at++) {
            server.strangerLocks("lock-" + at);
            client.lock("lock-" + at).acquireAsync();
            client.lock("lock-" + at).acquireAsync();
        }
        loop.advance(THRESHOLD.plus(PERIOD_IN_QUEUE.multipliedBy(4)));
        assertThat(log.lines()).hasSize(25).doesNotHaveDuplicates();
    }

    @Test
    void thousandsOfWaitsAreNotLookedThroughAtEveryKeepAlive() {
        for (int at = 0; at < 4_000; at++) {
            server.strangerLocks("lock-" + at);
            client.lock("lock-" + at).acquireAsync();
        }
        loop.advance(THRESHOLD.plusSeconds(1));
        int before = log.lines().size();
        loop.advance(PERIOD_IN_QUEUE.multipliedBy(6));
        assertThat(log.lines()).as("ten from every third period").hasSize(before + 20);
    }

    @Test
    void nobodyIsWarnedOfCandidatesLatchesAndWaitsThatEnd() throws Exception {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> ends = lock.acquireAsync();
        loop.advance(THRESHOLD.minusSeconds(1));
        server.strangerUnlocks("k");
        loop.advance(ROUND_TRIP.multipliedBy(2));
        assertThat(valueOf(ends).isHeld()).isTrue();
        Candidate candidate = client.election("k").lead(token -> {});
        loop.threads.tickAll();
        FutureTask<Boolean> waits =
                thread.start(() -> client.latch("latch", 1).await(THRESHOLD.multipliedBy(2)));
        loop.advance(THRESHOLD.multipliedBy(2));
        assertThat(thread.finish(waits)).isFalse();
        assertThat(server.waiters("k")).isOne();
        candidate.resignAsync();
        assertThat(log.lines()).isEmpty();
    }
}
