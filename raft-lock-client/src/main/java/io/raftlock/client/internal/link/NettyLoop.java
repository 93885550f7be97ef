package io.raftlock.client.internal.link;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.LossWatcher;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The production {@link Loop}, which runs on a Netty thread that may be shared with other clients.
 */
public final class NettyLoop implements Loop {
    private static final ClientLog LOG = new ClientLog(NettyLoop.class);

    private final IoThreads threads;
    private final IoThread ioThread;

    /** The current event loop of {@link #ioThread}. It is replaced if its thread dies. */
    private volatile EventLoop eventLoop;

    private final AtomicBoolean isShutDown = new AtomicBoolean();

    /** Registers a client with the shared threads, and uses the one that is assigned to it. */
    public NettyLoop(IoThreads threads) {
        this.threads = threads;
        ioThread = threads.join();
        eventLoop = ioThread.liveLoop();
    }

    /** Returns the Netty event loop on which this client currently runs. */
    public EventLoop thread() {
        return eventLoop;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        if (isShutDown.get()) {
            throw new RejectedExecutionException("the client is closed");
        }
        try {
            eventLoop.execute(task);
        } catch (RejectedExecutionException rejection) {
            // If the thread has died, the task can be dropped: the client restarts on a new
            // thread, and fails all pending calls.
            if (isShutDown.get()) {
                throw rejection;
            }
        }
    }

    @Override
    public void watch(LossWatcher.Watch watch) {
        LossWatcher.of(watch).add(watch);
    }

    @Override
    public void unwatch(LossWatcher.Watch watch) {
        LossWatcher.of(watch).remove(watch);
    }

    @Override
    public void replaceDeadThread(Runnable onDeath) {
        if (!isShutDown.get() && ioThread.hasDied(eventLoop)) {
            onDeath.run();
            eventLoop = ioThread.liveLoop();
        }
    }

    @Override
    public Timer schedule(Runnable task, long delayNanos) {
        EventLoop schedulingLoop = eventLoop;
        Future<?> future =
                schedulingLoop.schedule(() -> runLogged(task), delayNanos, TimeUnit.NANOSECONDS);
        return () -> {
            if (schedulingLoop == eventLoop) {
                future.cancel(false);
            }
        };
    }

    /**
     * Runs a timer task and logs its exception, which Netty would only store in an unread future.
     */
    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error thrown) {
            LOG.warn("a client timer threw an exception", thrown);
        }
    }

    @Override
    public boolean inLoop() {
        return eventLoop.inEventLoop();
    }

    @Override
    public void shutDown() {
        if (isShutDown.compareAndSet(false, true)) {
            threads.leave();
        }
    }
}
