package io.raftlock.server.wire;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a task on an event loop, once for any number of requests. For use by any thread. */
public final class CoalescedTask {
    private final AtomicBoolean isPending = new AtomicBoolean();
    private final Executor loop;
    private final Runnable task;

    public CoalescedTask(Executor loop, Runnable task) {
        this.loop = loop;
        this.task = task;
    }

    /** Has the task begin after this call, unless the loop has stopped. */
    public void request() {
        try {
            if (isPending.compareAndSet(false, true)) {
                loop.execute(
                        () -> {
                            isPending.set(false);
                            task.run();
                        });
            }
        } catch (RejectedExecutionException stopped) {
            // The loop has closed its connections, so nobody waits for the task.
        }
    }
}
