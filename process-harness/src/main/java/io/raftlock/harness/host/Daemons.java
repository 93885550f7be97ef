package io.raftlock.harness.host;

/** Makes threads that do not keep their process alive. */
public final class Daemons {
    private Daemons() {}

    /** Returns a daemon thread that is not started yet. */
    public static Thread create(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Starts a daemon thread and returns it. */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }
}
