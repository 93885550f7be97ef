package io.raftlock.client.internal.link;

import io.netty.channel.EventLoop;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.raftlock.client.internal.base.ClientThreads;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * One I/O thread, which is replaced if it dies, as Netty's threads do on an {@link Error}. For use
 * by any thread.
 */
final class IoThread {
    private static final String NAME = "raft-lock-io";
    private static final long STOP_SECONDS = 2;

    /**
     * The maximum time for which an idle event loop sleeps. The limit is needed because a wake-up
     * can fail when the heap is exhausted, after which Netty considers the loop awake and never
     * wakes it again.
     */
    private static final long MAX_SLEEP_SECONDS = 1;

    private volatile EventLoop loop = newLoop();

    /** Null until the loop has started. */
    private volatile @Nullable Thread thread;

    /** Whether the loop has the timer that limits its sleep. Guarded by this. */
    private boolean isSleepLimited;

    /** A thread with fast access to Netty's buffers. */
    private static final class FastThread extends FastThreadLocalThread
            implements ClientThreads.Own {
        FastThread(Runnable task) {
            super(ClientThreads.rootGroup(), task, NAME);
        }
    }

    /**
     * Creates an event loop. Netty 4.2 deprecates {@code NioEventLoopGroup}, but 4.1 lacks its
     * replacement.
     */
    @SuppressWarnings("deprecation")
    private EventLoop newLoop() {
        return new NioEventLoopGroup(1, this::newThread).next();
    }

    private Thread newThread(Runnable task) {
        // A FastThread always inherits thread-locals, so it is created on a thread that has none.
        Thread creatorThread =
                ClientThreads.daemon(
                        NAME + "-maker",
                        () -> thread = ClientThreads.isolated(new FastThread(task)));
        thread = null;
        creatorThread.start();
        joinUninterruptibly(creatorThread);
        Thread newThread = thread;
        if (newThread == null) {
            throw new OutOfMemoryError("cannot create the client's I/O thread");
        }
        return newThread;
    }

    private static void joinUninterruptibly(Thread targetThread) {
        boolean isInterrupted = false;
        while (targetThread.isAlive()) {
            try {
                targetThread.join();
            } catch (InterruptedException interrupted) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Whether a loop returned by {@link #liveLoop} has died or been replaced. Allocates nothing.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    boolean hasDied(EventLoop eventLoop) {
        Thread loopThread = thread;
        return eventLoop != loop
                || (loopThread != null && loopThread.getState() == Thread.State.TERMINATED);
    }

    /** Returns the loop, first replacing it if it has died. */
    synchronized EventLoop liveLoop() {
        if (hasDied(loop)) {
            EventLoop next = newLoop();
            thread = null;
            loop = next;
            isSleepLimited = false;
        }
        if (!isSleepLimited) {
            loop.scheduleWithFixedDelay(
                    () -> {}, MAX_SLEEP_SECONDS, MAX_SLEEP_SECONDS, TimeUnit.SECONDS);
            isSleepLimited = true;
        }
        return loop;
    }

    synchronized void stop() {
        thread = null;
        loop.shutdownGracefully(0, STOP_SECONDS, TimeUnit.SECONDS);
    }
}
