package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** What is left of a client that is closed, on the thread that others go on using. */
class ClosedClientTest extends SimulatedClient {

    @Test
    void aClosedClientIsForgottenWhateverWasToComeLater() {
        server.strangerLocks("taken");
        WeakReference<SessionListener> closed = new WeakReference<>(listenerOfClosed());
        loop.advance(TTL);
        for (int collections = 0; collections < 200 && closed.get() != null; collections++) {
            System.gc();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertThat(closed.get()).isNull();
        assertThat(grant().isHeld()).isTrue();
    }

    @Test
    void aGrantThatItsCallerSeesOnlyAfterTheCloseReportsTheClosedClient() {
        List<Runnable> callbacks = new ArrayList<>();
        RaftLockClient slow = build(builder().callbackExecutor(callbacks::add), 3);
        CompletableFuture<LockGrant> granted = slow.lock("k").acquireAsync();
        loop.advance(PERIOD);
        close(slow);
        List.copyOf(callbacks).forEach(Runnable::run);
        assertThat(failureOf(granted)).hasMessageStartingWith("this client is closed");
    }

    /** All parts of a client lead to its listeners. */
    private SessionListener listenerOfClosed() {
        RaftLockClient used = newClient(3);
        SessionListener listener = new Recorder(events);
        used.addSessionListener(listener);
        LockGrant held = grant(used.lock("held"));
        used.lock("limited").acquireAsync(AcquireOptions.defaults().maxHold(Duration.ofDays(1)));
        used.lock("taken").tryAcquireAsync(Duration.ofDays(1));
        loop.advance(ROUND_TRIP);
        assertThat(held.isHeld()).isTrue();
        close(used);
        assertThat(held.isHeld()).isFalse();
        return listener;
    }
}
