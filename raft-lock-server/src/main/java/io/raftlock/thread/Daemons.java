package io.raftlock.thread;

import java.util.concurrent.ThreadFactory;

/** Creates named daemon threads. */
public final class Daemons {
    private Daemons() {}

    /**
     * Returns a thread that has not been started. Its start may be {@linkplain ThreadStarts
     * postponed}, and until then {@code join} returns at once.
     */
    public static Thread newThread(String name, Runnable task) {
        Thread thread =
                new Thread(task, name) {
                    @Override
                    public void start() {
                        ThreadStarts.OF_PROCESS.run(super::start);
                    }
                };
        thread.setDaemon(true);
        return thread;
    }

    /** Returns a factory of plain threads, which all have this name. */
    public static ThreadFactory factory(String name) {
        return Thread.ofPlatform().daemon().name(name).factory();
    }

    /** Returns a factory of plain threads, which have this name and a number. */
    public static ThreadFactory numbered(String name) {
        return Thread.ofPlatform().daemon().name(name + "-", 1).factory();
    }
}
