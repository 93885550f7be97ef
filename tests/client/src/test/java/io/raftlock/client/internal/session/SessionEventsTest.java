package io.raftlock.client.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LossReason;
import io.raftlock.client.Patience;
import io.raftlock.client.SessionListener;
import io.raftlock.client.SimulatedLoop;
import io.raftlock.client.internal.base.Callbacks;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class SessionEventsTest {
    private final SimulatedLoop loop = new SimulatedLoop();

    @Test
    void aSessionEventReachesTheExecutorBeforeTheCallbacksOfItsCause() {
        Callbacks callbacks = new Callbacks(loop, "test", loop.callbackExecutor());
        List<String> order = new ArrayList<>();
        SessionEvents events = new SessionEvents(callbacks);
        events.add(onLost(() -> order.add("lost")));
        loop.execute(
                () -> {
                    callbacks.run(() -> order.add("hold"));
                    events.lost(LossReason.SESSION_EXPIRED);
                });
        loop.settle();
        assertThat(order).containsExactly("lost", "hold");
    }

    @Test
    void sessionEventsHaveThreadsApartFromOtherCallbacks() throws Exception {
        Callbacks callbacks = new Callbacks(loop, "test", null);
        CompletableFuture<String> ofCallback = new CompletableFuture<>();
        CompletableFuture<String> ofEvent = new CompletableFuture<>();
        SessionEvents events = new SessionEvents(callbacks);
        events.add(onLost(() -> ofEvent.complete(Thread.currentThread().getName())));
        callbacks.run(() -> ofCallback.complete(Thread.currentThread().getName()));
        events.lost(LossReason.SESSION_EXPIRED);
        assertThat(ofEvent.get(Patience.SECONDS, TimeUnit.SECONDS))
                .isNotEqualTo(ofCallback.get(Patience.SECONDS, TimeUnit.SECONDS));
        callbacks.shutDown();
    }

    private static SessionListener onLost(Runnable action) {
        return new SessionListener() {
            @Override
            public void onLost(LossReason reason) {
                action.run();
            }
        };
    }
}
