package io.raftlock.server.raft.group;

import com.alipay.sofa.jraft.Iterator;

import io.raftlock.server.log.LogListener;
import io.raftlock.server.raft.EntryObserver;
import io.raftlock.server.raft.Failures;

import java.util.List;
import java.util.function.Consumer;

/**
 * Dispatches log events to the {@link LogListener}s, and the bytes of each applied entry to the
 * {@link EntryObserver}s. If one of them fails, the node stops. If the node continued, clients or
 * timers could wait forever for a missed event, and an audit would have a gap. Used by the apply
 * thread.
 */
final class LogListeners {
    private final List<LogListener> listeners;
    private final List<EntryObserver> observers;
    private final Failures failures;

    LogListeners(List<LogListener> listeners, List<EntryObserver> observers, Failures failures) {
        this.listeners = List.copyOf(listeners);
        this.observers = List.copyOf(observers);
        this.failures = failures;
    }

    void notifyListeners(Consumer<LogListener> event) {
        try {
            listeners.forEach(event);
        } catch (RuntimeException failure) {
            failures.report("a log listener failed", failure);
            throw failure;
        }
    }

    void beforeEntry(long index) {
        for (EntryObserver observer : observers) {
            observer.beforeEntry(index);
        }
    }

    void afterEntry(long index) {
        for (EntryObserver observer : observers) {
            observer.afterEntry(index);
        }
    }

    /**
     * Passes the current entry to the observers, giving each its own read-only view of the bytes.
     */
    void notifyObservers(Iterator entries) {
        try {
            for (EntryObserver observer : observers) {
                observer.applied(
                        entries.getIndex(),
                        entries.getTerm(),
                        entries.getData().asReadOnlyBuffer());
            }
        } catch (RuntimeException failure) {
            failures.report(
                    "entry %s could not be observed: %s"
                            .formatted(entries.getIndex(), failure.getMessage()),
                    failure);
            throw failure;
        }
    }
}
