package io.raftlock.thread;

import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads. */
public final class Daemons {
    private Daemons() {}

    /** Returns a thread that has not been started. */
    public static Thread newThread(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a factory whose threads all have this name. */
    public static ThreadFactory factory(String name) {
        return task -> newThread(name, task);
    }
}
