package io.raftlock.server.simulation;

import java.util.ArrayDeque;
import java.util.Queue;

/** A thread of a simulated process. It can be paused and stopped, and keeps its tasks in order. */
final class Lane implements Scheduler {
    private final Timeline timeline;
    private final DriftingClock clock;
    private final Queue<Runnable> backlog = new ArrayDeque<>();
    private long pausedUntilNanos;
    private boolean isStopped;

    Lane(Timeline timeline, DriftingClock clock) {
        this.timeline = timeline;
        this.clock = clock;
    }

    @Override
    public long nanoTime() {
        return clock.at(timeline.nowNanos());
    }

    @Override
    public void schedule(Runnable task, long delayNanos) {
        timeline.in(clock.trueNanos(delayNanos), () -> run(task));
    }

    /** Runs the task now, or after the pause. */
    void run(Runnable task) {
        if (isPaused() || !backlog.isEmpty()) {
            backlog.add(task);
        } else if (!isStopped) {
            task.run();
        }
    }

    boolean isPaused() {
        return timeline.nowNanos() < pausedUntilNanos;
    }

    /** Replaces an earlier pause. */
    void pause(long nanos) {
        pausedUntilNanos = timeline.nowNanos() + nanos;
        timeline.in(nanos, this::catchUp);
    }

    private void catchUp() {
        while (!isStopped && !isPaused() && !backlog.isEmpty()) {
            backlog.remove().run();
        }
    }

    void stop() {
        isStopped = true;
    }
}
