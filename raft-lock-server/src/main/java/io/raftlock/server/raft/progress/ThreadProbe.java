package io.raftlock.server.raft.progress;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Measures how long a task posted to a thread waits to run. Owned by the {@link ProgressWatch}
 * thread.
 */
final class ThreadProbe {
    private final Executor thread;
    private volatile boolean isTaskPending;
    private long postedMillis;

    ThreadProbe(Executor thread) {
        this.thread = thread;
    }

    /**
     * Returns how long the pending task has waited. Only a leader posts new tasks, so that
     * followers' threads can sleep.
     */
    long blockedMillis(boolean isLeader, long nowMillis) {
        if (isTaskPending) {
            return nowMillis - postedMillis;
        }
        if (isLeader) {
            isTaskPending = true;
            postedMillis = nowMillis;
            try {
                thread.execute(() -> isTaskPending = false);
            } catch (RejectedExecutionException stopping) {
                isTaskPending = false;
            }
        }
        return 0;
    }
}
