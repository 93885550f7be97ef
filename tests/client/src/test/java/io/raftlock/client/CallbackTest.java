package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The user's code, told of what happens. */
class CallbackTest extends SimulatedClient {

    @Test
    void aCallbackThatThrowsHurtsNobody() {
        List<LossReason> seen = new ArrayList<>();
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        throw new IllegalStateException("thrown by a test");
                    }
                });
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        seen.add(reason);
                    }
                });
        server.strangerLocks("x");
        client.lock("x")
                .acquireAsync(
                        AcquireOptions.defaults()
                                .onProgress(
                                        place -> {
                                            throw new IllegalStateException("thrown by a test");
                                        }));
        grant();
        server.expire(client.sessionId().orElseThrow());
        loop.advance(ROUND_TRIP);
        assertThat(seen).containsExactly(LossReason.SESSION_EXPIRED);
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void aListenerThatThrowsWhatItDoesNotDeclareHearsOfTheLossAllTheSame() {
        List<String> seen = new ArrayList<>();
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onSuspect(Duration left) {
                        seen.add("suspect");
                        CallbackTest.<RuntimeException>throwUndeclared(
                                new IOException("of a test"));
                    }

                    @Override
                    public void onLost(LossReason reason) {
                        seen.add("lost");
                    }
                });
        grant();
        cluster.fallSilent();
        loop.advance(TTL);
        assertThat(seen).containsExactly("suspect", "lost");
    }

    /** As Kotlin does, which knows no checked exceptions. */
    @SuppressWarnings("unchecked")
    private static <T extends Throwable> void throwUndeclared(Throwable thrown) throws T {
        throw (T) thrown;
    }

    @Test
    void aListenerThatWasRemovedIsToldNothingMore() {
        List<String> told = new ArrayList<>();
        List<String> kept = new ArrayList<>();
        SessionListener removed = new Recorder(told);
        client.addSessionListener(removed);
        client.addSessionListener(removed);
        client.addSessionListener(new Recorder(kept));
        grant();
        server.expire(session());
        loop.advance(ROUND_TRIP);
        assertThat(told).as("added twice, told twice").hasSize(2);
        client.removeSessionListener(removed);
        grant();
        server.expire(session());
        loop.advance(ROUND_TRIP);
        assertThat(told).hasSize(2);
        assertThat(kept).hasSize(2);
        assertThat(events).hasSize(2);
    }

    @Test
    void toRemoveAListenerThatWasNeverAddedDoesNothing() {
        client.removeSessionListener(new SessionListener() {});
        grant();
        server.expire(session());
        loop.advance(ROUND_TRIP);
        assertThat(events).containsExactly("lost SESSION_EXPIRED");
    }

    @Test
    void aListenerMayRemoveItself() {
        List<LossReason> told = new ArrayList<>();
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        told.add(reason);
                        client.removeSessionListener(this);
                    }
                });
        for (int time = 0; time < 2; time++) {
            grant();
            server.expire(session());
            loop.advance(ROUND_TRIP);
        }
        assertThat(told).hasSize(1);
        assertThat(events).hasSize(2);
    }

    @Test
    void whatDependentsOfFuturesThrowHurtsNobody() {
        for (int at = 0; at < 100; at++) {
            lock.acquireAsync()
                    .thenAccept(
                            grant -> {
                                grant.lost().thenAccept(reason -> fail());
                                grant.releaseAsync().thenRun(CallbackTest::fail);
                                fail();
                            });
        }
        loop.advance(TTL);
        assertFree("after a hundred that threw");
        assertThat(events).isEmpty();
    }

    private static void fail() {
        throw new IllegalStateException("thrown by a test");
    }
}
