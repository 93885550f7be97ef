package io.raftlock.queue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Lets a thread handle the events that it publishes. It does so after the call that published them,
 * when every lock taken by that call has been released. One instance per thread. Internal, not
 * public API.
 */
public final class InPlace {
    private static final ThreadLocal<InPlace> OF_THREAD = ThreadLocal.withInitial(InPlace::new);

    /** Queues that were idle when this thread published to them, so that it has their turns. */
    private final Deque<EventQueue<?>> turns = new ArrayDeque<>();

    private boolean isInCall;
    private @Nullable EventQueue<?> handled;

    private InPlace() {}

    static InPlace ofThread() {
        return OF_THREAD.get();
    }

    /**
     * Runs the call, then handles the events that it has published to idle queues, and those that
     * their handlers publish in turn. Queues whose events only their own threads may handle are not
     * affected. A nested call leaves the events to the outer one.
     */
    public static void run(Runnable call) {
        InPlace mine = ofThread();
        if (mine.isInCall) {
            call.run();
            return;
        }
        mine.isInCall = true;
        try {
            call.run();
        } finally {
            mine.takeTurns();
        }
    }

    private void takeTurns() {
        try {
            for (EventQueue<?> next = turns.poll(); next != null; next = turns.poll()) {
                next.handle();
            }
        } finally {
            isInCall = false;
            // Only after an exception are turns left: the queues' own threads take them.
            turns.forEach(EventQueue::wakeThread);
            turns.clear();
        }
    }

    /** Returns whether this thread takes the turn of the queue, which was idle. */
    boolean takeTurn(EventQueue<?> queue) {
        if (isInCall) {
            turns.add(queue);
        }
        return isInCall;
    }

    /**
     * Passes the turn of a full queue to its own thread, since this thread is waiting for room in
     * it.
     */
    void passOn(EventQueue<?> queue) {
        if (turns.remove(queue)) {
            queue.wakeThread();
        }
    }

    /** Returns the name of the queue whose event this thread is handling, or an empty string. */
    public static String handledQueue() {
        EventQueue<?> now = ofThread().handled;
        return now == null ? "" : now.name();
    }

    /** Sets the queue whose events this thread is handling, and returns the previous one. */
    @Nullable EventQueue<?> setHandled(@Nullable EventQueue<?> queue) {
        EventQueue<?> before = handled;
        handled = queue;
        return before;
    }
}
