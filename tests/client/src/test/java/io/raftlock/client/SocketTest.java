package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The client as users build it, over TCP. */
class SocketTest extends SocketCluster {
    @Test
    void locksOverTcpAndFindsTheNodeThatIsUp() {
        DistributedLock lock = client.lock("orders/42");
        lock.lock();
        assertThat(lock.isHeldByCurrentThread()).isTrue();
        assertThat(lock.tryAcquire(Duration.ofMillis(50))).isEmpty();
        lock.unlock();
        assertThat(client.sessionState()).isEqualTo(SessionState.ACTIVE);
    }

    @Test
    void aConnectionThatBreaksIsMadeAgainAndTheHoldGoesOn() throws Exception {
        LockGrant grant = client.lock("k").acquire();
        serverLoop.execute(cluster::cutConnections);
        LockGrant other = client.lock("other").acquire();
        assertThat(grant.isHeld()).isTrue();
        grant.release();
        other.release();
    }

    @Test
    @Tag("slow")
    void thousandsOfCallsInFlight() {
        List<CompletableFuture<Void>> cycles = new ArrayList<>();
        for (int at = 0; at < 20_000; at++) {
            cycles.add(client.lock("k" + at).acquireAsync().thenCompose(LockGrant::releaseAsync));
        }
        CompletableFuture.allOf(cycles.toArray(CompletableFuture[]::new)).join();
        assertThat(cycles).allMatch(CompletableFuture::isDone);
    }
}
