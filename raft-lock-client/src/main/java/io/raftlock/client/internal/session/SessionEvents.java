package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.SessionListener;
import io.raftlock.client.internal.base.Callbacks;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Passes session events to the listeners: to each one in order, and to none later because another
 * one blocks.
 */
public final class SessionEvents {
    private static final Logger LOG = LoggerFactory.getLogger(SessionEvents.class);

    /**
     * Limit of events that wait for a listener that blocks. The loss of a session is never dropped.
     */
    private static final int MAX_WAITING = 1_000;

    private final Callbacks callbacks;
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();

    SessionEvents(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** Any thread. */
    public void add(SessionListener listener) {
        subscriptions.add(new Subscription(listener));
    }

    /** Any thread. */
    public void remove(SessionListener listener) {
        subscriptions.removeIf(each -> each.listener == listener);
    }

    /**
     * @param reason names the nodes, and why they do not serve
     */
    void disconnected(String reason) {
        subscriptions.forEach(
                each -> each.enqueue(listener -> listener.onDisconnected(reason), false));
    }

    void connected() {
        subscriptions.forEach(each -> each.enqueue(SessionListener::onConnected, false));
    }

    void suspect(Duration left) {
        subscriptions.forEach(each -> each.enqueue(listener -> listener.onSuspect(left), false));
    }

    void recovered() {
        subscriptions.forEach(each -> each.enqueue(SessionListener::onRecovered, false));
    }

    void lost(LossReason reason) {
        subscriptions.forEach(each -> each.enqueue(listener -> listener.onLost(reason), true));
    }

    void lostBeforeRelease(String lockName, LossReason reason) {
        subscriptions.forEach(
                each ->
                        each.enqueue(
                                listener -> listener.onLostBeforeRelease(lockName, reason), false));
    }

    private final class Subscription {
        private final SessionListener listener;
        private final Queue<Consumer<SessionListener>> events = new ConcurrentLinkedQueue<>();
        private final AtomicInteger waiting = new AtomicInteger();

        Subscription(SessionListener listener) {
            this.listener = listener;
        }

        void enqueue(Consumer<SessionListener> event, boolean isEssential) {
            if (!isEssential && waiting.get() >= MAX_WAITING) {
                LOG.warn("a session listener is blocked and has missed an event");
                return;
            }
            events.add(event);
            if (waiting.getAndIncrement() == 0) {
                callbacks.runEvent(this::deliverAll);
            }
        }

        private void deliverAll() {
            do {
                deliverNext();
            } while (waiting.decrementAndGet() > 0);
        }

        private void deliverNext() {
            Consumer<SessionListener> event = events.remove();
            try {
                event.accept(listener);
            } catch (Throwable thrown) {
                // Throwable, because some languages throw checked exceptions without declaring
                // them.
                LOG.warn("a session listener threw an exception", thrown);
            }
        }
    }
}
