package io.raftlock.chaos.store;

import io.raftlock.harness.host.Daemons;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Runs the store on a thread of its own, and accepts requests from any thread. */
public final class StoreDesk implements AutoCloseable {
    /** More than the actors of a run, each of which sends one request at a time. */
    private static final int MOST_WAITING = 10_000;

    private static final Duration CLOSE_BOUND = Duration.ofSeconds(5);

    private final FencedStore store;
    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MOST_WAITING),
                    task -> Daemons.create("store", task));

    public StoreDesk(FencedStore store) {
        this.store = store;
    }

    /**
     * Sends a request to the store.
     *
     * @param then receives the answer on the store's thread, and must not block
     * @throws java.util.concurrent.RejectedExecutionException if the queue is full or the store is
     *     closed
     */
    public void ask(String client, StoreRequest request, Consumer<StoreAnswer> then) {
        thread.execute(() -> then.accept(store.answer(client, request)));
    }

    /** Answers all queued requests and stops the thread. After that the store can be read. */
    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_BOUND.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("the store did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
