package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.stream.Stream;

/**
 * A thread that makes calls which wait, while the test moves the virtual time. The test goes on
 * only when the thread has nothing left to do before time moves.
 */
final class Caller implements AutoCloseable {
    private static final int MOST_STEPS = 100_000;

    private final SimulatedLoop loop;
    private final SynchronousQueue<FutureTask<?>> handedOver = new SynchronousQueue<>();
    private final Thread thread;

    static Stream<ThreadFactory> factories() {
        return Stream.of(Thread::new, Thread.ofVirtual().factory());
    }

    Caller(SimulatedLoop loop) {
        this(loop, Thread::new);
    }

    Caller(SimulatedLoop loop, ThreadFactory threads) {
        this.loop = loop;
        thread = threads.newThread(this::serve);
        thread.setDaemon(true);
        thread.start();
    }

    private void serve() {
        boolean goOn = true;
        while (goOn) {
            try {
                FutureTask<?> next = handedOver.take();
                next.run();
                loop.threads.done();
                goOn = !next.isCancelled();
            } catch (InterruptedException late) {
                // It hit after the call was over.
            }
        }
    }

    /** Starts the call and returns when it waits or is over. */
    <T> FutureTask<T> start(Callable<T> call) throws InterruptedException {
        settle();
        FutureTask<T> task = new FutureTask<>(call);
        loop.threads.running(thread);
        handedOver.put(task);
        settle();
        return task;
    }

    /** The same for a call without a result. */
    FutureTask<Void> begin(Runnable call) throws InterruptedException {
        return start(Executors.<Void>callable(call, null));
    }

    /** Makes a call that need not wait, or only for the cluster. */
    <T> T call(Callable<T> call) throws Exception {
        return finish(start(call));
    }

    void run(Runnable call) throws Exception {
        finish(begin(call));
    }

    /** Moves the time until the call is over. */
    <T> T finish(FutureTask<T> call) throws Exception {
        return finish(call, Duration.ofMillis(1));
    }

    /** Returns what comes of a call whose time is over now: time stands still. */
    <T> T finishNow(FutureTask<T> call) throws Exception {
        return finish(call, Duration.ZERO);
    }

    private <T> T finish(FutureTask<T> call, Duration step) throws Exception {
        for (int steps = 0; steps < MOST_STEPS && !call.isDone(); steps++) {
            loop.advance(step);
            tick();
        }
        assertThat(call.isDone()).as("the call came back").isTrue();
        return call.get();
    }

    void interrupt() {
        thread.interrupt();
    }

    /** Waits until the thread waits in a call of the client for time to move, or is idle. */
    void settle() {
        loop.threads.settle(thread);
    }

    /** Lets the thread see the time as it is now, in case it waits for a deadline of its own. */
    void tick() {
        loop.threads.tick(thread);
    }

    @Override
    public void close() throws InterruptedException {
        FutureTask<?> end = new FutureTask<>(() -> null);
        end.cancel(false);
        handedOver.put(end);
    }
}
