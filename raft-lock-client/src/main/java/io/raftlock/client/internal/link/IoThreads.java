package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.ClientLog;

import java.util.ArrayList;
import java.util.List;

/**
 * I/O threads that clients share. Each client is assigned one thread for its lifetime. Sharing lets
 * a single wake-up handle the responses for several clients. The threads start with the first
 * client and end with the last. For use by any thread.
 */
public final class IoThreads {
    private static final ClientLog LOG = new ClientLog(IoThreads.class);

    /** The threads of all clients in this process. */
    public static final IoThreads SHARED =
            new IoThreads(count(Runtime.getRuntime().availableProcessors()));

    /**
     * The maximum number of shared threads. It is low because one thread can saturate a cluster.
     * More threads help only an application that uses several clusters.
     */
    private static final int MAX_THREADS = 4;

    /** More open clients than this are probably a mistake, such as a new client for each call. */
    private static final int CLIENT_WARNING_THRESHOLD = 10;

    private final int threadCount;
    private final List<IoThread> threads = new ArrayList<>();
    private int nextIndex;
    private int clientCount;
    private boolean hasWarned;

    public IoThreads(int threadCount) {
        this.threadCount = threadCount;
    }

    /** Returns the number of I/O threads to use for the given number of processors. */
    static int count(int processors) {
        return Math.clamp(processors / 2, 1, MAX_THREADS);
    }

    /** Registers a client, and returns the thread assigned to that client. */
    synchronized IoThread join() {
        while (threads.size() < threadCount) {
            threads.add(new IoThread());
        }
        clientCount++;
        if (clientCount > CLIENT_WARNING_THRESHOLD && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "{} raft-lock clients are open in this application; one client serves any number of threads, so share one and close the others",
                    clientCount);
        }
        nextIndex = (nextIndex + 1) % threadCount;
        return threads.get(nextIndex);
    }

    /** Releases the thread obtained from {@link #join}. Must be called once per client. */
    synchronized void leave() {
        clientCount--;
        if (clientCount == 0) {
            threads.forEach(IoThread::stop);
            threads.clear();
        }
    }
}
