package io.raftlock.server.simulation;

import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/** True time, which nobody in the simulation can read, and what happens in it, in order. */
final class Timeline {
    private record Event(long atNanos, long order, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return atNanos == other.atNanos
                    ? Long.compare(order, other.order)
                    : Long.compare(atNanos, other.atNanos);
        }
    }

    private static final boolean IS_TRACED = Boolean.getBoolean("simulation.trace");

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNanos;
    private long order;
    private long steps;
    private Throwable failure;

    long nowNanos() {
        return nowNanos;
    }

    long steps() {
        return steps;
    }

    void in(long delayNanos, Runnable action) {
        events.add(new Event(nowNanos + Math.max(0, delayNanos), order++, action));
    }

    void inMillis(long delayMillis, Runnable action) {
        in(TimeUnit.MILLISECONDS.toNanos(delayMillis), action);
    }

    void trace(Object who, String does, Object what) {
        if (IS_TRACED) {
            System.out.printf("%10.3f ms %s %s %s%n", nowNanos / 1e6, who, does, what);
        }
    }

    /** Runs code that the client calls, and whose failure the client would swallow. */
    void guard(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | AssertionError thrown) {
            fail(thrown);
        }
    }

    /** Ends the run after this step. */
    void fail(Throwable cause) {
        failure = failure == null ? cause : failure;
    }

    /** Lets the next thing happen. */
    void step() {
        Event next = events.remove();
        nowNanos = next.atNanos();
        steps++;
        guard(next.action());
        if (failure != null) {
            throw Violation.of(failure);
        }
    }
}
