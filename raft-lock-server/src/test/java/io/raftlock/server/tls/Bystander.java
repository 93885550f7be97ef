package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.DistributedLock;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** A client that holds one lock, takes and returns others all the time, and must notice nothing. */
public final class Bystander implements AutoCloseable {
    private final RaftLockClient client;
    private final LockGrant held;
    private final AtomicLong cycles = new AtomicLong();
    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private volatile boolean isStopping;

    /** Starts the callers, on locks under that name. */
    public Bystander(LocalNodes nodes, String name, int count) {
        client = nodes.client(name).build();
        held = client.lock(name + "/held").acquire();
        for (int caller = 0; caller < count; caller++) {
            DistributedLock lock = client.lock(name + "/" + caller);
            callers.add(
                    CompletableFuture.runAsync(
                            () -> work(lock), task -> new Thread(task, name).start()));
        }
    }

    private void work(DistributedLock lock) {
        while (!isStopping) {
            lock.acquire().release();
            cycles.incrementAndGet();
        }
    }

    /**
     * Checks that no call has failed, that the session lives and that work goes on. Returns the
     * cycles so far.
     */
    public long requireUndisturbed() {
        client.lock(held.lockName() + "/beside").acquire().release();
        assertThat(callers).allSatisfy(caller -> assertThat(caller).isNotDone());
        assertThat(held.isHeld()).isTrue();
        return cycles.get();
    }

    /** Waits until all callers have failed, and returns why the first has. */
    Throwable awaitRefusal() {
        Await.until(
                "all callers are refused",
                Patience.LONG,
                () -> callers.stream().allMatch(CompletableFuture::isDone));
        return callers.get(0).handle((done, failure) -> failure.getCause()).join();
    }

    LockGrant held() {
        return held;
    }

    @Override
    public void close() {
        isStopping = true;
        client.close(Duration.ZERO);
    }
}
