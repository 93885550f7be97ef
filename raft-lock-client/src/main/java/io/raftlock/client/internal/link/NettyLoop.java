package io.raftlock.client.internal.link;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import io.raftlock.client.internal.base.BootClock;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.LossWatcher;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final BootClock clock;

    /** The timers that have neither run nor been cancelled. */
    private final Set<NettyTimer> timers = ConcurrentHashMap.newKeySet();

    /** The length of the suspends that the timers allow for. Owned by the watcher. */
    private long caughtUpNanos;

    /** The current event loop of {@link #ioThread}. It is replaced if its thread dies. */
    private volatile EventLoop eventLoop;

    private final AtomicBoolean isShutDown = new AtomicBoolean();

    /** Registers a client with the shared threads, and uses the one that is assigned to it. */
    public NettyLoop(IoThreads threads) {
        this(threads, BootClock.SYSTEM);
    }

    public NettyLoop(IoThreads threads, BootClock clock) {
        this.threads = threads;
        this.clock = clock;
        caughtUpNanos = clock.suspendedNanos();
        ioThread = threads.join();
        eventLoop = ioThread.liveLoop();
    }

    /** Returns the Netty event loop on which this client currently runs. */
    public EventLoop thread() {
        return eventLoop;
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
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
            timers.clear();
            eventLoop = ioThread.liveLoop();
        }
    }

    @Override
    public Timer schedule(Runnable task, long delayNanos) {
        return new NettyTimer(task, delayNanos);
    }

    @Override
    public void catchUpTimers() {
        long suspendedNanos = clock.suspendedNanos();
        if (suspendedNanos != caughtUpNanos) {
            eventLoop.execute(this::restartTimers);
            caughtUpNanos = suspendedNanos;
        }
    }

    /** Timers that are overdue run in the order of their deadlines, as they do after a pause. */
    private void restartTimers() {
        long nowNanos = nanoTime();
        timers.stream()
                .sorted(Comparator.comparingLong(timer -> timer.dueNanos - nowNanos))
                .forEachOrdered(timer -> timer.restart(nowNanos));
    }

    /** A timer on Netty's clock, which stops during a suspend. Owned by the loop. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    private final class NettyTimer implements Timer, Runnable {
        private final EventLoop schedulingLoop = eventLoop;
        private final Runnable task;
        private final long dueNanos;
        private Future<?> future;

        NettyTimer(Runnable task, long delayNanos) {
            this.task = task;
            dueNanos = nanoTime() + delayNanos;
            future = schedulingLoop.schedule(this, delayNanos, TimeUnit.NANOSECONDS);
            timers.add(this);
        }

        void restart(long nowNanos) {
            if (schedulingLoop == eventLoop && future.cancel(false)) {
                future = schedulingLoop.schedule(this, dueNanos - nowNanos, TimeUnit.NANOSECONDS);
            }
        }

        /** Logs the task's exception, which Netty would only store in an unread future. */
        @Override
        public void run() {
            timers.remove(this);
            try {
                task.run();
            } catch (RuntimeException | Error thrown) {
                LOG.warn("a client timer threw an exception", thrown);
            }
        }

        @Override
        public void cancel() {
            timers.remove(this);
            if (schedulingLoop == eventLoop) {
                future.cancel(false);
            }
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
