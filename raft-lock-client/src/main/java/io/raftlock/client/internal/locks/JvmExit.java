package io.raftlock.client.internal.locks;

import io.raftlock.client.internal.base.CallPromise;
import io.raftlock.client.internal.base.ClientThreads;
import io.raftlock.client.internal.base.Loop;

import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Waits for user code without keeping the JVM from exiting. Code that calls {@link System#exit}
 * blocks until all shutdown hooks have ended, so a hook must not wait indefinitely for such code.
 */
public final class JvmExit {
    private static final long SHUTDOWN_WAIT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long POLL_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private JvmExit() {}

    /**
     * Waits for the future regardless of interrupts, but for at most five more seconds once the JVM
     * is shutting down.
     *
     * @return whether the future is done
     */
    static boolean await(CompletableFuture<?> future, Loop loop) {
        CallPromise<Boolean> done = CallPromise.forThisThread(loop);
        future.whenComplete((any, thrown) -> done.complete(true));
        while (!done.isSettled() && !isShuttingDown()) {
            done.await(loop, loop.nanoTime() + POLL_INTERVAL_NANOS);
        }
        done.await(loop, loop.nanoTime() + SHUTDOWN_WAIT_NANOS);
        return done.isSettled();
    }

    /** Whether the thread has called {@link System#exit}, from which it never returns. */
    public static boolean isCalledBy(Thread thread) {
        return isShuttingDown()
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(
                                frame ->
                                        frame.getClassName().equals(Runtime.class.getName())
                                                && frame.getMethodName().equals("exit"));
    }

    /**
     * Whether the JVM is shutting down. The JDK has no query for this, but rejects changes to the
     * hooks during shutdown.
     */
    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime()
                    .removeShutdownHook(ClientThreads.daemon("never-started", () -> {}));
            return false;
        } catch (IllegalStateException shuttingDown) {
            return true;
        }
    }
}
