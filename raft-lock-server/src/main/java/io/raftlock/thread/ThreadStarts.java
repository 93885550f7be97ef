package io.raftlock.thread;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Starts threads, and tries again later if the system refuses, as it does at a limit on processes.
 * The caller neither fails nor waits, so to the rest of the node the thread is merely slow. For use
 * by any thread.
 */
public final class ThreadStarts {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadStarts.class);

    static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);

    /** The JVM prints a warning for each refusal, so they should not be frequent. */
    private static final long RETRY_MILLIS = 250;

    /** Retries run on the JDK's thread for timeouts, which never ends once it has started. */
    public static final ThreadStarts OF_PROCESS =
            new ThreadStarts(
                    CompletableFuture.delayedExecutor(
                            RETRY_MILLIS, TimeUnit.MILLISECONDS, Runnable::run),
                    System::nanoTime);

    private final Executor later;
    private final LongSupplier nanoTime;

    /** When each postponed start was first refused. Changed only while holding this. */
    private final Map<Runnable, Long> postponed = new ConcurrentHashMap<>();

    // Guarded by this.
    private boolean isRetryScheduled;
    private long nextWarningNanos;

    private volatile BiConsumer<String, Throwable> longWaitHandler = (message, cause) -> {};

    ThreadStarts(Executor later, LongSupplier nanoTime) {
        this.later = later;
        this.nanoTime = nanoTime;
        nextWarningNanos = nanoTime.getAsLong();
    }

    /** Starts the thread that runs the retries, while that is still possible. */
    public void prepare() {
        later.execute(() -> {});
    }

    /**
     * Sets what the process does once a start has waited too long. Unless the handler ends the
     * process, the retries continue, and it is called again after each.
     */
    public void onLongWait(BiConsumer<String, Throwable> handler) {
        longWaitHandler = handler;
    }

    /**
     * Runs {@code start} now, and again later until it no longer throws the error of a refused
     * thread. Does nothing if the same object already awaits a retry.
     */
    public void run(Runnable start) {
        if (!postponed.containsKey(start)) {
            try {
                start.run();
            } catch (OutOfMemoryError refused) {
                postpone(start);
            }
        }
    }

    private synchronized void postpone(Runnable start) {
        if (!isRetryScheduled) {
            later.execute(this::retry);
            isRetryScheduled = true;
        }
        long nowNanos = nanoTime.getAsLong();
        if (nowNanos - nextWarningNanos >= 0) {
            nextWarningNanos = nowNanos + WARNING_INTERVAL.toNanos();
            LOG.warn("A thread cannot be started, so its work waits: check the limit on processes");
        }
        postponed.putIfAbsent(start, nowNanos);
    }

    /** Retries the starts, oldest first, until one is refused. */
    private void retry() {
        for (Postponed next = takeOldest(); next != null; next = takeOldest()) {
            try {
                next.start().run();
            } catch (OutOfMemoryError refused) {
                keepWaiting(next, refused);
                return;
            } catch (RuntimeException failure) {
                LOG.error("A postponed thread failed to start", failure);
            }
        }
    }

    private record Postponed(Runnable start, long sinceNanos) {}

    private synchronized @Nullable Postponed takeOldest() {
        long nowNanos = nanoTime.getAsLong();
        Postponed oldest =
                postponed.entrySet().stream()
                        .map(entry -> new Postponed(entry.getKey(), entry.getValue()))
                        .max(Comparator.comparingLong(start -> nowNanos - start.sinceNanos()))
                        .orElse(null);
        if (oldest == null) {
            isRetryScheduled = false;
        } else {
            postponed.remove(oldest.start());
        }
        return oldest;
    }

    private void keepWaiting(Postponed start, OutOfMemoryError refused) {
        synchronized (this) {
            postponed.put(start.start(), start.sinceNanos());
        }
        later.execute(this::retry);
        if (nanoTime.getAsLong() - start.sinceNanos() >= MAX_WAIT.toNanos()) {
            longWaitHandler.accept(
                    "no thread could be started for %s s: raise the limit on processes, or find what has used it up"
                            .formatted(MAX_WAIT.toSeconds()),
                    refused);
        }
    }
}
