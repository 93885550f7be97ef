package io.raftlock.client.internal.base;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * The pending API calls of a client. An internal error may corrupt the rest of the client's state,
 * so the calls are tracked separately here, where they can still be found and failed. Every call is
 * registered, so a linked list is used to avoid the cost of hashing. For use by any thread: the
 * links are guarded by {@code this}.
 */
final class AwaitedCalls {
    private @Nullable Entry newest;

    /** A list node for one pending call. */
    final class Entry {
        private final CallPromise<?> promise;
        private final Consumer<Throwable> onFailure;
        private @Nullable Entry older;
        private @Nullable Entry newer;

        private Entry(CallPromise<?> promise, Consumer<Throwable> onFailure) {
            this.promise = promise;
            this.onFailure = onFailure;
        }

        void remove() {
            unlink(this);
        }

        void fail(Throwable cause) {
            onFailure.accept(cause);
            if (contains(this)) {
                // The promise was already completed, but the internal error struck before its
                // caller was woken.
                promise.wakeAgain();
                remove();
            }
        }
    }

    /** Tracks a call until its caller has been woken or has given up. */
    Entry add(CallPromise<?> promise, Consumer<Throwable> onFailure) {
        Entry entry = new Entry(promise, onFailure);
        promise.afterSettling(entry::remove);
        synchronized (this) {
            entry.older = newest;
            if (newest != null) {
                newest.newer = entry;
            }
            newest = entry;
        }
        return entry;
    }

    private synchronized boolean contains(Entry entry) {
        return entry == newest || entry.newer != null;
    }

    private synchronized void unlink(Entry entry) {
        if (entry == newest) {
            newest = entry.older;
        }
        if (entry.older != null) {
            entry.older.newer = entry.newer;
        }
        if (entry.newer != null) {
            entry.newer.older = entry.older;
        }
        entry.older = null;
        entry.newer = null;
    }

    /** Returns a snapshot of the calls, oldest first. */
    synchronized List<Entry> all() {
        List<Entry> all = new ArrayList<>();
        for (Entry entry = newest; entry != null; entry = entry.older) {
            all.add(entry);
        }
        Collections.reverse(all);
        return all;
    }
}
