package io.raftlock.queue;

import org.jspecify.annotations.Nullable;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * A queue whose events are handled one at a time, in the order in which they were published. A
 * thread that publishes to an idle queue has the turn: it handles the events itself (see {@link
 * InPlace}) or wakes the queue's own thread and passes the turn to it. Until the queue is idle
 * again, other threads only add their events. Any thread may publish. Internal, not public API.
 */
public final class EventQueue<E> {
    /**
     * How often a thread other than the queue's own looks for more events, before it returns to its
     * other work.
     */
    private static final int ROUNDS_IN_PLACE = 8;

    private static final long FULL_PAUSE_NANOS = 50_000;

    private final int capacity;
    private final boolean isForOwnThread;
    private final Handler<E> handler;
    private final Thread thread;
    private final Queue<E> events = new ConcurrentLinkedQueue<>();

    /** Number of events that are not handled yet. The thread that raises it to 1 has the turn. */
    private final AtomicInteger waiting = new AtomicInteger();

    /** The part of {@link #waiting} that the current batch has handled, and whose room is free. */
    private volatile int handledInBatch;

    private volatile boolean isThreadsTurn;
    private volatile boolean isStopped;

    /** Handles the events. Must not throw. */
    public interface Handler<E> {
        /**
         * Handles one event.
         *
         * @param isLast whether no other event is known to be waiting
         */
        void handle(E event, boolean isLast);
    }

    /**
     * Creates a queue without starting its thread.
     *
     * @param capacity number of events that may wait
     * @param isForOwnThread whether only the queue's own thread may handle the events. This is the
     *     case for the queue that writes the log: if a follower's I/O thread wrote it, the follower
     *     could receive nothing while its disk is stalled
     */
    public EventQueue(
            int capacity, boolean isForOwnThread, Handler<E> handler, ThreadFactory threads) {
        this.capacity = capacity;
        this.isForOwnThread = isForOwnThread;
        this.handler = handler;
        this.thread = threads.newThread(this::work);
    }

    /** Returns the name of the queue's thread. */
    public String name() {
        return thread.getName();
    }

    /** Starts the queue's thread. */
    public void start() {
        thread.start();
    }

    /** Stops the queue's thread. Events that are published from now on may never be handled. */
    public void stop() {
        isStopped = true;
        LockSupport.unpark(thread);
    }

    // -- any thread

    public int capacity() {
        return capacity;
    }

    /** Returns how many more events fit. */
    public int room() {
        // In this order, a batch that ends in between is not counted twice.
        return capacity - waiting.get() + handledInBatch;
    }

    /** Publishes the event; waits while the queue is full. */
    public void publish(E event) {
        while (room() <= 0 && !isStopped) {
            InPlace.ofThread().passOn(this);
            LockSupport.parkNanos(this, FULL_PAUSE_NANOS);
        }
        events.add(event);
        if (waiting.getAndIncrement() == 0
                && (isForOwnThread || !InPlace.ofThread().takeTurn(this))) {
            wakeThread();
        }
    }

    /** Passes the turn to the queue's thread. Only the thread that has the turn may call this. */
    void wakeThread() {
        isThreadsTurn = true;
        LockSupport.unpark(thread);
    }

    // -- the thread that has the turn

    /**
     * Handles the waiting events on the current thread. If more keep coming, the queue's thread
     * takes over.
     */
    void handle() {
        InPlace mine = InPlace.ofThread();
        EventQueue<?> before = mine.setHandled(this);
        try {
            for (int round = 0; round < ROUNDS_IN_PLACE; round++) {
                if (!handleWaiting()) {
                    return;
                }
            }
        } finally {
            mine.setHandled(before);
        }
        wakeThread();
    }

    /** Returns whether more events have arrived meanwhile. */
    private boolean handleWaiting() {
        int seen = waiting.get();
        for (int left = seen; left > 0; left--) {
            @Nullable E event = events.poll();
            if (event == null) {
                throw new IllegalStateException("an event was counted but is missing");
            }
            handler.handle(event, left == 1);
            handledInBatch = seen - left + 1;
        }
        handledInBatch = 0;
        return waiting.addAndGet(-seen) > 0;
    }

    // -- the queue's thread

    private void work() {
        EventQueue<?> _ = InPlace.ofThread().setHandled(this);
        while (!isStopped) {
            if (isThreadsTurn) {
                isThreadsTurn = false;
                while (handleWaiting()) {
                    // More events have arrived meanwhile.
                }
            } else {
                LockSupport.park(this);
            }
        }
    }
}
