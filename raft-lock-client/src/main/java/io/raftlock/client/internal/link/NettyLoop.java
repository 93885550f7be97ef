package io.raftlock.client.internal.link;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.raftlock.client.internal.base.Loop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The loop of a real client: a Netty thread, which it may share with other clients. */
public final class NettyLoop implements Loop {
    private static final Logger LOG = LoggerFactory.getLogger(NettyLoop.class);

    private final IoThreads threads;
    private final EventLoop thread;
    private final AtomicBoolean isShutDown = new AtomicBoolean();

    public NettyLoop(IoThreads threads) {
        this.threads = threads;
        thread = threads.join();
    }

    public EventLoop thread() {
        return thread;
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
        thread.execute(task);
    }

    @Override
    public Timer schedule(Runnable task, long delayNanos) {
        Future<?> scheduled =
                thread.schedule(() -> runLogged(task), delayNanos, TimeUnit.NANOSECONDS);
        return () -> scheduled.cancel(false);
    }

    /** Netty stores what a timer throws in a future that nobody reads. */
    private static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error thrown) {
            LOG.warn("a timer of the client threw an exception", thrown);
        }
    }

    @Override
    public boolean inLoop() {
        return thread.inEventLoop();
    }

    @Override
    public void shutDown() {
        if (isShutDown.compareAndSet(false, true)) {
            threads.leave();
        }
    }
}
