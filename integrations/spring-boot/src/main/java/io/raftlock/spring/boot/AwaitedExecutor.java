package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;

import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;

/**
 * One of Spring's executors that waits for its jobs when it is destroyed, as it does with {@code
 * await-termination}. Owned by the thread that closes the context.
 */
final class AwaitedExecutor {
    private static final long POLL_MILLIS = 10;

    private final Duration period;
    private final BooleanSupplier isBusy;
    private boolean wasAwaited;

    private AwaitedExecutor(Duration period, BooleanSupplier isBusy) {
        this.period = period;
        this.isBusy = isBusy;
    }

    /** Whether {@link #of} can tell if a bean of this type waits for its jobs. */
    static boolean supports(Class<?> type) {
        return ExecutorConfigurationSupport.class.isAssignableFrom(type)
                || SimpleAsyncTaskExecutor.class.isAssignableFrom(type);
    }

    /** Returns empty for any other bean. */
    static Optional<AwaitedExecutor> of(Object proxyOrBean) {
        Object bean =
                Objects.requireNonNullElse(
                        AopProxyUtils.getSingletonTarget(proxyOrBean), proxyOrBean);
        if (SpringField.POOL.read(bean) instanceof ThreadPoolExecutor pool) {
            return of(SpringField.POOL_TERMINATION_MILLIS.read(bean), () -> hasJobs(pool));
        }
        if (SpringField.THREADS.read(bean) instanceof Collection<?> threads) {
            return of(SpringField.THREADS_TERMINATION_MILLIS.read(bean), () -> !threads.isEmpty());
        }
        return Optional.empty();
    }

    private static Optional<AwaitedExecutor> of(@Nullable Object setting, BooleanSupplier isBusy) {
        return setting instanceof Long millis && millis > 0
                ? Optional.of(new AwaitedExecutor(Duration.ofMillis(millis), isBusy))
                : Optional.empty();
    }

    /** The queue of a scheduler has the jobs that are not due yet. */
    private static boolean hasJobs(ThreadPoolExecutor pool) {
        return pool.getActiveCount() > 0
                || (!(pool instanceof ScheduledThreadPoolExecutor) && !pool.getQueue().isEmpty());
    }

    Duration period() {
        return period;
    }

    /** Looks twice, because a job that a thread has just taken is neither queued nor active. */
    boolean hasJobs() {
        return isBusy.getAsBoolean() || (pause() && isBusy.getAsBoolean());
    }

    /** Waits for the jobs for up to the executor's period, the first time that it is called. */
    void awaitJobs() {
        long startNanos = System.nanoTime();
        while (!wasAwaited) {
            Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
            wasAwaited = !hasJobs() || waited.compareTo(period) >= 0 || !pause();
        }
    }

    /** Returns false if the thread is interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(POLL_MILLIS);
            return true;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
