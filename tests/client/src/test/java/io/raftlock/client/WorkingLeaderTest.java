package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Leaders that work on the candidate's thread, in a client whose executor never runs anything. */
class WorkingLeaderTest extends ThreadedClient {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private final LeaderListener listener =
            new LeaderListener() {
                @Override
                public void onElected(FencingToken token) {
                    work();
                }

                @Override
                public void onRevoked() {
                    events.add(Thread.interrupted() ? "revoked with an interrupt" : "revoked");
                }
            };

    @Override
    RaftLockClient.Builder builder() {
        return super.builder().callbackExecutor(task -> {});
    }

    private void work() {
        events.add("working");
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException told) {
            events.add("interrupted");
            Thread.currentThread().interrupt();
        }
    }

    private void expect(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(events.poll(Patience.SECONDS, TimeUnit.SECONDS)).isEqualTo(event);
        }
    }

    @Test
    void onElectedIsInterruptedWhenTheSessionIsLost() throws Exception {
        client.election("k").campaign(listener);
        expect("working");
        onLoop(() -> server.expire(client.sessionId().orElseThrow()));
        expect("interrupted", "revoked", "working");
    }

    @Test
    void onElectedIsInterruptedWhenAnOperatorFreesTheLock() throws Exception {
        client.election("k").campaign(listener);
        expect("working");
        onLoop(() -> server.forceRelease("k", Duration.ofHours(1), ""));
        expect("interrupted", "revoked", "working");
    }

    @Test
    void resigningInterruptsOnElectedAndWaitsForOnRevoked() throws Exception {
        Candidate candidate = client.election("k").campaign(listener);
        expect("working");
        candidate.resign();
        assertThat(events).containsExactly("interrupted", "revoked");
        assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
    }

    @Test
    void aTaskIsInterruptedAtALossAndRunsAgain() throws Exception {
        Candidate candidate = client.election("k").lead(token -> work());
        expect("working");
        assertThat(candidate.isLeader()).isTrue();
        onLoop(() -> server.expire(client.sessionId().orElseThrow()));
        expect("interrupted", "working");
    }

    @Test
    void theLockIsHeldUntilAnInterruptedTaskHasReturned() throws Exception {
        Candidate candidate =
                client.election("k")
                        .lead(
                                token -> {
                                    work();
                                    Thread.interrupted();
                                    events.add("held " + onLoop(() -> server.isHeld("k")));
                                });
        expect("working");
        candidate.resign();
        assertThat(events).containsExactly("interrupted", "held true");
        assertThat(onLoop(() -> server.isHeld("k"))).isFalse();
    }
}
