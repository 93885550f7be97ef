package io.raftlock.client.internal.base;

import io.raftlock.io.LogQueue;

import java.util.concurrent.Executor;

/**
 * Creates the client's threads, all of them daemons. A thread may outlive the code that first
 * needed it, such as a request or an application that a server unloads. The thread therefore
 * inherits nothing from that code: no thread-locals, class loader, protection domains or thread
 * group.
 */
public final class ClientThreads {
    private ClientThreads() {}

    /** A marker interface for threads that the client owns, as opposed to application threads. */
    public interface Own {}

    private static final class Daemon extends Thread implements Own {
        Daemon(String name, Runnable task) {
            super(rootGroup(), task, name, 0, false);
        }
    }

    public static Thread daemon(String name, Runnable task) {
        return isolated(new Daemon(name, task));
    }

    /**
     * Whether the current thread is one of the client's own, which the application must not block.
     */
    public static boolean isCurrent() {
        return Thread.currentThread() instanceof Own;
    }

    /** Queues the call if this thread is one of the client's own, and otherwise runs it at once. */
    public static void runAside(LogQueue queue, Runnable call) {
        if (isCurrent()) {
            queue.submit(/* isImportant= */ true, call);
        } else {
            call.run();
        }
    }

    /** Makes a new thread a daemon that is isolated from the code that creates it. */
    @SuppressWarnings("ThreadPriorityCheck") // otherwise the thread has the priority of its creator
    public static Thread isolated(Thread thread) {
        thread.setDaemon(true);
        thread.setPriority(Thread.NORM_PRIORITY);
        thread.setContextClassLoader(ClientThreads.class.getClassLoader());
        return thread;
    }

    public static ThreadGroup rootGroup() {
        ThreadGroup root = Thread.currentThread().getThreadGroup();
        for (ThreadGroup parent = root.getParent(); parent != null; parent = parent.getParent()) {
            root = parent;
        }
        return root;
    }

    /**
     * Submits a task to a pool that starts its threads on demand.
     *
     * @return false if no thread could be started, as at a container's process limit
     */
    public static boolean tryExecute(Executor pool, Runnable task) {
        try {
            pool.execute(task);
            return true;
        } catch (OutOfMemoryError noThread) {
            return false;
        }
    }
}
