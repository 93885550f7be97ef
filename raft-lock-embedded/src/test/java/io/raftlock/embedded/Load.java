package io.raftlock.embedded;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/** A thread that takes and releases many locks at a time until it is stopped. */
final class Load implements AutoCloseable {
    private static final int AT_A_TIME = 200;

    /** Long, so that a small disk is soon full. */
    private static final AcquireOptions OPTIONS =
            AcquireOptions.defaults().metadata("x".repeat(1_000));

    private final AtomicLong rounds = new AtomicLong();
    private final Thread thread;
    private volatile boolean isStopped;

    Load(RaftLockClient client) {
        thread = new Thread(() -> run(client), "load");
        thread.start();
    }

    private void run(RaftLockClient client) {
        while (!isStopped) {
            List<CompletableFuture<LockGrant>> taken =
                    IntStream.range(0, AT_A_TIME)
                            .mapToObj(i -> client.lock("load/" + i).acquireAsync(OPTIONS))
                            .toList();
            taken.forEach(grant -> grant.join().releaseAsync());
            rounds.incrementAndGet();
        }
    }

    /** Waits until all locks have been taken a few more times. */
    void await() {
        long enough = rounds.get() + 3;
        Await.until("locks are taken", ThreeNodes.LONG, () -> rounds.get() >= enough);
    }

    @Override
    public void close() throws InterruptedException {
        isStopped = true;
        thread.join(ThreeNodes.LONG.toMillis());
    }
}
