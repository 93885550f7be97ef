package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster was restored: it has no sessions, and opens none until its grace period is over. */
class RestoredClusterTest extends SimulatedClient {
    private static final String IN_GRACE_PERIOD = "the cluster was restored; 30 s to go";
    private static final String ENDED = "the cluster was restored";

    private void restore() {
        cluster.wipe();
        cluster.answersInstead =
                request ->
                        request instanceof Request.OpenSession
                                ? new Response.Refused(ErrorCode.BUSY, IN_GRACE_PERIOD)
                                : request instanceof Request.Attach
                                        ? new Response.Refused(ErrorCode.SESSION_EXPIRED, ENDED)
                                        : null;
    }

    private void endGracePeriod() {
        cluster.answersInstead = request -> null;
    }

    @Test
    void callsWithoutATimeLimitWaitUntilTheClusterOpensSessions() {
        restore();
        CompletableFuture<LockGrant> waits = lock.acquireAsync();
        loop.advance(Duration.ofHours(1));
        assertThat(waits).isNotDone();
        assertThat(cluster.connects).as("clients do not search all the time").hasSizeLessThan(300);
        endGracePeriod();
        assertThat(timeUntilDone(waits, TTL)).isLessThan(Duration.ofSeconds(3));
        assertThat(valueOf(waits).isHeld()).isTrue();
    }

    @Test
    void triesEndInTimeAndSayWhy() {
        restore();
        CompletableFuture<Optional<LockGrant>> timed = lock.tryAcquireAsync(Duration.ofSeconds(1));
        CompletableFuture<Optional<LockGrant>> once = lock.tryAcquireAsync(Duration.ZERO);
        loop.advance(Duration.ofSeconds(1));
        assertThat(failureOf(timed))
                .isInstanceOf(ClusterUnavailableException.class)
                .hasMessageContaining(IN_GRACE_PERIOD);
        loop.advance(Duration.ofSeconds(4));
        assertThat(failureOf(once))
                .isInstanceOf(ClusterUnavailableException.class)
                .hasMessageContaining(IN_GRACE_PERIOD);
    }

    @Test
    void holdersOfBeforeAreToldWhatHappened() throws Exception {
        thread.run(lock::lock);
        LockGrant grant = grant(client.lock("other"));
        restore();
        loop.advance(Duration.ofSeconds(1));
        assertThat(events).containsExactly("lost SESSION_EXPIRED");
        assertThat(grant.isHeld()).isFalse();
        CompletableFuture<Void> release = grant.releaseAsync();
        loop.settle();
        assertThat(failureOf(release))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("(SESSION_EXPIRED: " + ENDED + ")");
        assertThatThrownBy(() -> thread.run(lock::unlock))
                .cause()
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("(SESSION_EXPIRED: " + ENDED + ")");
    }

    @Test
    void whoWaitedBeforeIsToldWhatHappened() {
        server.strangerLocks("k");
        CompletableFuture<LockGrant> waits = lock.acquireAsync();
        loop.advance(Duration.ofSeconds(1));
        restore();
        loop.advance(Duration.ofSeconds(1));
        assertThat(failureOf(waits))
                .isInstanceOf(SessionExpiredException.class)
                .hasMessageContaining("(SESSION_EXPIRED: " + ENDED + ")");
    }
}
