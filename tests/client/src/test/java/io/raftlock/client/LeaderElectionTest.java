package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Candidates, of whom one leads at a time. */
class LeaderElectionTest extends SimulatedClient {
    private static final Duration STEP = Duration.ofMillis(20);

    private final List<SimulatedCandidate> candidates = new ArrayList<>();

    private SimulatedCandidate candidate() {
        return candidate(AcquireOptions.defaults());
    }

    private SimulatedCandidate candidate(AcquireOptions options) {
        SimulatedCandidate added =
                new SimulatedCandidate(newClient(candidates.size() + 9L), options);
        candidates.add(added);
        run(Duration.ofMillis(100));
        return added;
    }

    @AfterEach
    void endThreads() {
        candidates.forEach(each -> each.campaign.resignAsync());
        close(client);
        run(TTL.plusSeconds(2));
        assertThat(candidates).noneMatch(each -> each.leads);
    }

    /** Moves the time in steps, after each of which all candidates come to rest. */
    private void run(Duration time) {
        for (long end = loop.nanoTime() + time.toNanos(); loop.nanoTime() - end < 0; ) {
            loop.advance(STEP);
            loop.threads.tickAll();
            assertThat(candidates.stream().filter(each -> each.leads).count())
                    .as("leaders")
                    .isLessThanOrEqualTo(1);
        }
    }

    /** What the client with this session sends does not arrive. */
    private void cutOff(Set<SessionId> sessions) {
        cluster.cutOffSessions = sessions;
        cluster.requestArrives =
                request ->
                        !(request instanceof Request.KeepAlive keepAlive
                                        && sessions.contains(keepAlive.session()))
                                && !(request instanceof Request.Attach attach
                                        && sessions.contains(attach.session()))
                                && !(request instanceof Request.CloseSession close
                                        && sessions.contains(close.session()))
                                && !(request instanceof Request.GiveUpSession giveUp
                                        && sessions.contains(giveUp.close().session()));
    }

    @Test
    void aResigningLeaderIsRevokedBeforeTheNextOneIsElected() {
        SimulatedCandidate first = candidate();
        SimulatedCandidate second = candidate();
        assertThat(first.events).containsExactly("elected");
        assertThat(first.campaign.isLeader()).isTrue();
        assertThat(first.campaign.token()).contains(first.tokens.get(0));
        assertThat(second.events).isEmpty();
        assertThat(second.campaign.isLeader()).isFalse();
        first.whenRevoked = () -> assertThat(server.waiters("k")).isEqualTo(1);
        CompletableFuture<Void> resigned = first.campaign.resignAsync();
        run(STEP.multipliedBy(5));
        assertThat(resigned).isCompleted();
        assertThat(first.events).containsExactly("elected", "revoked");
        assertThat(second.events).containsExactly("elected");
        assertThat(second.tokens.get(0)).isGreaterThan(first.tokens.get(0));
        run(TTL);
        assertThat(first.events).as("no further election").hasSize(2);
    }

    @Test
    void aLeaderStepsDownAtOnceWhenAnOperatorFreesItsLock() {
        SimulatedCandidate first = candidate();
        SimulatedCandidate second = candidate();
        server.forceRelease("k", TTL, "");
        run(STEP.multipliedBy(5));
        assertThat(first.events).containsExactly("elected", "revoked");
        assertThat(second.events).containsExactly("elected");
    }

    @Test
    void aLeaderThatIsCutOffIsRevokedByItsOwnClockBeforeTheNextOneIsElected() {
        SimulatedCandidate first = candidate();
        SimulatedCandidate second = candidate();
        cutOff(Set.of(first.client.sessionId().orElseThrow()));
        long longest = loop.nanoTime() + TTL.plusSeconds(1).toNanos();
        while (first.leads) {
            assertThat(second.events).isEmpty();
            assertThat(loop.nanoTime() - longest).isNegative();
            run(STEP);
        }
        assertThat(server.isHeldBy(second.client.sessionId().orElseThrow(), "k")).isFalse();
        run(Duration.ofSeconds(1));
        assertThat(second.events).containsExactly("elected");
        cutOff(Set.of());
        second.campaign.resignAsync();
        run(Duration.ofSeconds(3));
        assertThat(first.events)
                .as("campaigns again")
                .containsExactly("elected", "revoked", "elected");
    }

    @Test
    void aWaitingCandidateThatResignsLeavesTheQueue() {
        SimulatedCandidate first = candidate();
        SimulatedCandidate second = candidate();
        assertThat(server.waiters("k")).isEqualTo(1);
        CompletableFuture<Void> resigned = second.campaign.resignAsync();
        run(STEP.multipliedBy(5));
        assertThat(resigned).isCompleted();
        assertThat(server.waiters("k")).isZero();
        assertThat(second.events).isEmpty();
        assertThat(first.leads).isTrue();
    }

    @Test
    void aListenerCanResignAndMayThrow() {
        server.strangerLocks("k");
        SimulatedCandidate first = candidate();
        SimulatedCandidate second = candidate();
        first.whenElected = first.campaign::resign;
        first.whenRevoked =
                () -> {
                    first.leads = false;
                    throw new IllegalStateException("thrown by a test");
                };
        server.strangerUnlocks("k");
        run(Duration.ofMillis(200));
        assertThat(first.events).containsExactly("elected", "revoked");
        assertThat(second.events).containsExactly("elected");
        assertThat(second.campaign.isLeader()).isTrue();
    }

    @Test
    void aCandidateWhoseOnElectedThrowsStepsDownAndDoesNotSpin() {
        server.strangerLocks("k");
        SimulatedCandidate broken = candidate();
        List<Boolean> ledWhenRevoked = new ArrayList<>();
        broken.whenElected =
                () -> {
                    throw new IllegalStateException("thrown by a test");
                };
        broken.whenRevoked = () -> ledWhenRevoked.add(broken.campaign.isLeader());
        server.strangerUnlocks("k");
        run(Duration.ofSeconds(20));
        assertThat(ledWhenRevoked).as("terms in 20 s").hasSizeBetween(2, 12).containsOnly(false);
        SimulatedCandidate standby = candidate();
        assertThat(standby.campaign.isLeader()).isTrue();
    }

    /** Starts a candidate that leads for as long as the task runs. */
    private Candidate worker(LeaderTask task) {
        Candidate added = client.election("k").lead(task);
        run(Duration.ofMillis(100));
        return added;
    }

    @Test
    void aLeaderWhoseTaskThrowsStepsDown() {
        Candidate failing =
                worker(
                        token -> {
                            throw new IOException("thrown by a test");
                        });
        assertThat(cluster.count(Request.Release.class)).isOne();
        assertThat(failing.isLeader()).isFalse();
        assertThat(candidate().leads).isTrue();
        run(Duration.ofSeconds(1));
        assertThat(server.waiters("k")).as("campaigns again").isOne();
    }

    @Test
    void thePausesOfATaskThatEndsEarlyGrowUntilItRunsForLong() {
        List<Long> starts = new ArrayList<>();
        worker(
                token -> {
                    starts.add(loop.nanoTime());
                    if (starts.size() == 8) {
                        assertThat(client.latch("never", 1).await(Duration.ofSeconds(30)))
                                .isFalse();
                    }
                });
        run(Duration.ofSeconds(125));
        List<Long> gapsMillis =
                IntStream.range(1, 9)
                        .mapToObj(at -> (starts.get(at) - starts.get(at - 1)) / 1_000_000)
                        .toList();
        long[] longestMillis = {1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000};
        for (int at = 0; at < longestMillis.length; at++) {
            assertThat(gapsMillis.get(at))
                    .isBetween(longestMillis[at] / 2, longestMillis[at] + 100);
        }
        assertThat(gapsMillis.get(7)).isBetween(30_500L, 31_100L);
    }

    @Test
    void aLongestHoldMakesLeadersTakeTurns() {
        AcquireOptions term = AcquireOptions.defaults().maxHold(Duration.ofSeconds(5));
        SimulatedCandidate first = candidate(term);
        SimulatedCandidate second = candidate(term);
        run(Duration.ofSeconds(17));
        assertThat(first.events).startsWith("elected", "revoked", "elected", "revoked");
        assertThat(second.events).startsWith("elected", "revoked", "elected");
    }

    @Test
    void aCandidateThatIsRefusedTriesAgain() {
        cluster.answers(
                Request.Acquire.class, new Response.Refused(ErrorCode.QUEUE_FULL, "for the test"));
        SimulatedCandidate first = candidate();
        run(Duration.ofSeconds(5));
        assertThat(cluster.count(Request.Acquire.class)).isBetween(4L, 7L);
        cluster.answersInstead = request -> null;
        run(Duration.ofSeconds(2));
        assertThat(first.leads).isTrue();
    }

    @Test
    void closingTheClientRevokesItsLeader() {
        SimulatedCandidate first = candidate();
        close(first.client);
        run(STEP.multipliedBy(5));
        assertThat(first.events).containsExactly("elected", "revoked");
    }

    @Test
    void anObserverSeesEachLeader() {
        List<Optional<String>> seen = new ArrayList<>();
        LeaderElection election = client.election("k");
        LeaderElection.Observation observation =
                election.observe(leader -> seen.add(leader.map(LockInfo::metadata)));
        run(Duration.ofSeconds(2));
        assertThat(seen).containsExactly(Optional.empty());
        SimulatedCandidate first = candidate(AcquireOptions.defaults().metadata("10.0.0.1"));
        SimulatedCandidate second = candidate(AcquireOptions.defaults().metadata("10.0.0.2"));
        run(Duration.ofSeconds(5));
        assertThat(seen).containsExactly(Optional.empty(), Optional.of("10.0.0.1"));
        cluster.killAll();
        first.campaign.resignAsync();
        run(Duration.ofSeconds(2));
        for (int node = 0; node < 3; node++) {
            cluster.restart(node);
        }
        cluster.elect(2);
        run(Duration.ofSeconds(5));
        assertThat(seen).hasSize(3).endsWith(Optional.of("10.0.0.2"));
        observation.close();
        second.campaign.resignAsync();
        run(Duration.ofSeconds(3));
        assertThat(seen).hasSize(3);
    }

    @Test
    void anObservationEndsWithItsClient() {
        client.election("k").observe(leader -> {});
        loop.advance(Duration.ofSeconds(3));
        close(client);
        loop.advance(Duration.ofSeconds(3));
        long asked = cluster.count(Request.Describe.class);
        loop.advance(Duration.ofMinutes(1));
        assertThat(asked).isGreaterThan(2);
        assertThat(cluster.count(Request.Describe.class)).isEqualTo(asked);
    }
}
