package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Candidates on threads of their own, as programs have them. */
class CandidateTest extends ThreadedClient {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();

    private final LeaderListener listener =
            new LeaderListener() {
                @Override
                public void onElected(FencingToken token) {
                    // Its own lock, which only the same thread can unlock.
                    client.lock("resource").lock();
                    threads.add(Thread.currentThread());
                    events.add("elected " + isHeld());
                }

                @Override
                public void onRevoked() {
                    events.add("revoked " + isHeld());
                    threads.add(Thread.currentThread());
                    client.lock("resource").unlock();
                }
            };

    private boolean isHeld() {
        try {
            return onLoop(() -> server.isHeld("scheduler"));
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    private String nextEvent() throws InterruptedException {
        return events.poll(Patience.SECONDS, TimeUnit.SECONDS);
    }

    @Test
    void theListenerIsCalledOnOneThreadWhileTheLockIsHeld() throws Exception {
        LeaderElection election = client.election("scheduler");
        assertThat(election.leader()).isEmpty();
        Candidate candidate =
                election.campaign(listener, AcquireOptions.defaults().metadata("10.0.0.7:80"));
        assertThat(nextEvent()).isEqualTo("elected true");
        assertThat(candidate.isLeader()).isTrue();
        assertThat(election.leader().map(LockInfo::metadata)).contains("10.0.0.7:80");
        assertThat(election.leader().map(LockInfo::token)).isEqualTo(candidate.token());
        assertThat(election.participants())
                .extracting(LockUser::metadata)
                .containsExactly("10.0.0.7:80");
        candidate.resign();
        assertThat(events).containsExactly("revoked true");
        assertThat(threads.take()).isSameAs(threads.take());
        assertThat(isHeld()).isFalse();
        assertThat(candidate.isLeader()).isFalse();
        candidate.close();
    }

    @Test
    @SuppressWarnings("try") // the candidate is there to be closed
    void aLeaderIsRevokedBeforeItsClientReleasesTheLock() throws Exception {
        try (Candidate unused = client.election("scheduler").campaign(listener)) {
            assertThat(nextEvent()).isEqualTo("elected true");
            client.close(Duration.ofSeconds(Patience.SECONDS));
            assertThat(events).containsExactly("revoked true");
        }
        assertThatThrownBy(() -> client.election("scheduler").campaign(listener))
                .isExactlyInstanceOf(IllegalStateException.class);
    }

    @Test
    void closingAClientEndsItsCandidates() throws Exception {
        LeaderListener recorder =
                new LeaderListener() {
                    @Override
                    public void onElected(FencingToken token) {
                        events.add("elected");
                    }

                    @Override
                    public void onRevoked() {
                        events.add("revoked");
                    }
                };
        Candidate first = client.election("scheduler").campaign(recorder);
        assertThat(nextEvent()).isEqualTo("elected");
        Candidate waiting = client.election("scheduler").campaign(recorder);
        client.close();
        for (Candidate each : List.of(first, waiting)) {
            each.resign();
            assertThat(each.isLeader()).isFalse();
        }
        assertThat(events).containsExactly("revoked");
    }
}
