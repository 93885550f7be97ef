package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;

/** What listeners hear of the connection to the cluster. */
class ConnectionEventsTest extends SimulatedClient {
    private static final Duration MOMENTS = Duration.ofSeconds(2);

    @BeforeEach
    void listen() {
        client = newClient(3);
        lock = client.lock("k");
        Recorder recorder = new Recorder(events);
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onDisconnected(String reason) {
                        assertThat(reason)
                                .startsWith("no leader serves this client; tried 10.0.0.1:1");
                        events.add("disconnected");
                    }

                    @Override
                    public void onConnected() {
                        events.add("connected");
                    }

                    @Override
                    public void onSuspect(Duration left) {
                        recorder.onSuspect(left);
                    }

                    @Override
                    public void onRecovered() {
                        recorder.onRecovered();
                    }

                    @Override
                    public void onLost(LossReason reason) {
                        recorder.onLost(reason);
                    }
                });
    }

    private void restartAll() {
        for (int node = 0; node < 3; node++) {
            cluster.restart(node);
        }
    }

    @Test
    void theEndOfTheConnectionIsToldWithinTwoSecondsAndItsReturnOnce() {
        LockGrant grant = grant();
        cluster.killAll();
        loop.advance(MOMENTS);
        assertThat(events).containsExactly("disconnected");
        assertThat(grant.isHeld()).isTrue();
        restartAll();
        cluster.elect(1);
        loop.advance(TTL.multipliedBy(10));
        assertThat(events)
                .filteredOn(event -> event.endsWith("connected"))
                .containsExactly("disconnected", "connected");
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void aChangeOfLeaderIsNotReported() {
        grant();
        cluster.kill(0);
        loop.advance(Duration.ofSeconds(1));
        cluster.elect(1);
        loop.advance(TTL.multipliedBy(2));
        assertThat(events).isEmpty();
    }

    @Test
    void aClientThatIsCutOffWithoutAWordIsDisconnectedBeforeItsSessionIsSuspect() {
        grant();
        cluster.fallSilent();
        loop.advance(Duration.ofSeconds(6));
        assertThat(events).hasSize(2).first().isEqualTo("disconnected");
        cluster.speakAgain();
        loop.advance(TTL);
        assertThat(events).hasSize(4).endsWith("connected", "recovered");
    }

    @Test
    void aClientThatHasLostItsSessionIsConnectedOnceALeaderAnswers() {
        grant();
        cluster.killAll();
        loop.advance(TTL);
        assertThat(events).last().isEqualTo("lost LEASE_RAN_OUT");
        restartAll();
        loop.advance(TTL);
        assertThat(events).last().isEqualTo("lost LEASE_RAN_OUT");
        cluster.elect(2);
        loop.advance(MOMENTS);
        assertThat(events).last().isEqualTo("connected");
        assertThat(client.sessionId()).isEmpty();
    }

    @Test
    void aClientWithoutASessionNoticesThatItsConnectionBreaks() {
        grant();
        server.expire(session());
        loop.advance(ROUND_TRIP);
        events.clear();
        cluster.killAll();
        loop.advance(MOMENTS);
        assertThat(events).containsExactly("disconnected");
    }

    @Test
    void theFirstCallMayFindNoCluster() {
        cluster.killAll();
        lock.acquireAsync();
        loop.advance(MOMENTS);
        assertThat(events).containsExactly("disconnected");
        restartAll();
        cluster.elect(0);
        loop.advance(MOMENTS);
        assertThat(events).containsExactly("disconnected", "connected");
    }

    @Test
    void aQuestionWithoutASessionMayFindNoClusterEither() {
        cluster.killAll();
        client.election("k").observe(leader -> events.add("asked"));
        loop.advance(MOMENTS);
        assertThat(events).containsExactly("disconnected");
        restartAll();
        cluster.elect(0);
        loop.advance(MOMENTS);
        assertThat(events).containsExactlyInAnyOrder("disconnected", "connected", "asked");
        assertThat(client.sessionId()).isEmpty();
    }

    @Test
    void aClosedClientReportsNothing() {
        grant();
        cluster.killAll();
        loop.advance(Duration.ofMillis(100));
        close(client);
        loop.advance(TTL);
        assertThat(events).isEmpty();
    }

    @Test
    void closingAClientThatLooksForALeaderIsNoReturnOfTheCluster() {
        grant();
        cluster.killAll();
        loop.advance(TTL);
        restartAll();
        loop.advance(MOMENTS);
        close(client);
        loop.advance(TTL);
        assertThat(events).last().isEqualTo("lost LEASE_RAN_OUT");
    }
}
