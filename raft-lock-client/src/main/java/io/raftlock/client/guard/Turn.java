package io.raftlock.client.guard;

import io.raftlock.client.DistributedLock;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The place of a guarded transaction with a time limit among those of the same client and lock,
 * which ask the cluster one at a time. If they all queued there and the process froze, each would
 * be granted the lock in turn, and keep it for a whole time limit. Any thread may close it.
 */
final class Turn implements AutoCloseable {
    /** For each lock, completes when all of its turns so far are over. */
    private static final Map<DistributedLock, CompletableFuture<Void>> LAST =
            new ConcurrentHashMap<>();

    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private CompletableFuture<Void> start = CompletableFuture.completedFuture(null);

    Turn(DistributedLock lock) {
        CompletableFuture<Void> last =
                LAST.compute(
                        lock,
                        (same, earlier) -> {
                            start = earlier == null ? start : earlier;
                            return CompletableFuture.allOf(start, end);
                        });
        last.thenRun(() -> LAST.remove(lock, last));
    }

    /** Waits until the earlier turns are over, and returns false if the time is up first. */
    boolean await(long nanos) throws InterruptedException {
        try {
            start.get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException timeIsUp) {
            return false;
        } catch (ExecutionException impossible) {
            throw new IllegalStateException("a turn cannot fail", impossible);
        }
    }

    /** Ends the turn with the hold's time limit, even if its thread is stuck. */
    void endAfter(Duration timeLimit) {
        end.completeOnTimeout(true, timeLimit.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        end.complete(true);
    }
}
