package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.SessionListener;
import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.base.ClientLog;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Delivers session events to each listener in order. A listener that blocks does not delay the
 * others.
 */
public final class SessionEvents {
    private static final ClientLog LOG = new ClientLog(SessionEvents.class);

    /**
     * The maximum number of events queued for a blocked listener. Further events are dropped,
     * except the <i>essential</i> ones, which report the loss of a session.
     */
    private static final int MAX_QUEUED_EVENTS = 1_000;

    private final Callbacks callbacks;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    /** Owned by the loop. */
    private boolean isDisconnected;

    SessionEvents(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** Adds a listener. Any thread. */
    public void add(SessionListener listener) {
        subscriptions.add(new Subscription(listener));
    }

    /** Removes a listener. Any thread. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    public void remove(SessionListener listener) {
        subscriptions.removeIf(subscription -> subscription.listener == listener);
    }

    /**
     * Tells the listeners that no leader serves the client.
     *
     * @param reason describes the nodes and the last failure of each
     */
    void disconnected(String reason) {
        isDisconnected = true;
        publish(listener -> listener.onDisconnected(reason), /* isEssential= */ false);
    }

    /** Whether the listeners were last told that no leader serves the client. */
    boolean isDisconnected() {
        return isDisconnected;
    }

    void connected() {
        isDisconnected = false;
        publish(SessionListener::onConnected, /* isEssential= */ false);
    }

    void suspect(Duration remainingLease) {
        publish(listener -> listener.onSuspect(remainingLease), /* isEssential= */ false);
    }

    void recovered() {
        publish(SessionListener::onRecovered, /* isEssential= */ false);
    }

    void lost(LossReason reason) {
        publish(listener -> listener.onLost(reason), /* isEssential= */ true);
    }

    void lostBeforeRelease(String lockName, LossReason reason) {
        publish(
                listener -> listener.onLostBeforeRelease(lockName, reason),
                /* isEssential= */ false);
    }

    private void publish(Consumer<SessionListener> event, boolean isEssential) {
        subscriptions.forEach(subscription -> subscription.enqueue(event, isEssential));
    }

    private final class Subscription {
        private final SessionListener listener;
        private final Queue<Consumer<SessionListener>> events = new LinkedBlockingQueue<>();
        private final AtomicBoolean isDelivering = new AtomicBoolean();

        Subscription(SessionListener listener) {
            this.listener = listener;
        }

        void enqueue(Consumer<SessionListener> event, boolean isEssential) {
            if (!isEssential && events.size() >= MAX_QUEUED_EVENTS) {
                LOG.warn("a session listener is blocked and has missed an event");
                return;
            }
            events.add(event);
            if (!isDelivering.get()) {
                callbacks.runEvent(this::deliverAll);
            }
        }

        private void deliverAll() {
            while (!events.isEmpty() && isDelivering.compareAndSet(false, true)) {
                try {
                    deliverNext();
                } finally {
                    isDelivering.set(false);
                }
            }
        }

        private void deliverNext() {
            Consumer<SessionListener> event = events.poll();
            if (event == null) {
                return;
            }
            try {
                event.accept(listener);
            } catch (Throwable thrown) {
                // Catch Throwable, because some JVM languages throw undeclared checked exceptions.
                LOG.warn("a session listener threw an exception", thrown);
            }
        }
    }
}
