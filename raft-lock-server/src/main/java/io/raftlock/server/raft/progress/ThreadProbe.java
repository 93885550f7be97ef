package io.raftlock.server.raft.progress;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Measures for how long a thread has not run a task that waits for it. Owned by the watch. */
final class ThreadProbe {
    private final Executor thread;
    private volatile boolean isWaiting;
    private long postedMillis;

    ThreadProbe(Executor thread) {
        this.thread = thread;
    }

    /** Posts the next task only on a leader, so that the threads of followers can sleep. */
    long blockedMillis(boolean isLeader, long nowMillis) {
        if (isWaiting) {
            return nowMillis - postedMillis;
        }
        if (isLeader) {
            isWaiting = true;
            postedMillis = nowMillis;
            try {
                thread.execute(() -> isWaiting = false);
            } catch (RejectedExecutionException stopping) {
                isWaiting = false;
            }
        }
        return 0;
    }
}
