package io.raftlock.server.raft.engine;

import io.raftlock.queue.InPlace;
import io.raftlock.thread.GrowingPool;

import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;

/**
 * Runs the engine's callbacks on pool threads, except for the <i>send task</i>, which makes a
 * replicator (the engine's sender for one follower) send a new entry. That task runs inline on the
 * appending thread, which saves waking one thread per follower. The entry goes to all followers
 * immediately; if it were delayed for one follower, a stall of another follower would delay every
 * response.
 *
 * <p>When the engine submits this send task, it holds the node's write lock but not the log's lock,
 * so running it inline keeps the engine's lock order: node, then replicator. A replicator that
 * finds more to send submits the same task with its own lock held, so in that case the task runs on
 * a pool thread.
 */
final class EnginePool extends GrowingPool {
    /**
     * The class name prefix of the send task. It is a lambda, so it can be recognized only by the
     * name of its enclosing class, the engine's log manager.
     */
    private static final String SEND_TASK_PREFIX =
            "com.alipay.sofa.jraft.storage.impl.LogManagerImpl$$Lambda";

    /** The name prefix of the queue and thread on which the engine appends entries. */
    static final String APPENDING_QUEUE = "JRaft-NodeImpl-Disruptor-";

    private static final ThreadLocal<Boolean> IS_SENDING = ThreadLocal.withInitial(() -> false);

    EnginePool(int threads, ThreadFactory factory) {
        super(threads, new LinkedBlockingQueue<>(), factory);
    }

    @Override
    public Future<?> submit(Runnable task) {
        if (!shouldRunInline(task)) {
            return super.submit(task);
        }
        FutureTask<?> inlineTask = new FutureTask<>(task, null);
        IS_SENDING.set(true);
        try {
            inlineTask.run();
        } finally {
            IS_SENDING.set(false);
        }
        return inlineTask;
    }

    private static boolean shouldRunInline(Runnable task) {
        return !IS_SENDING.get()
                && task.getClass().getName().startsWith(SEND_TASK_PREFIX)
                && InPlace.handledQueue().startsWith(APPENDING_QUEUE);
    }
}
