package io.raftlock.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.Patience;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

class DiagnosticsTest {
    private final Diagnostics diagnostics = new Diagnostics("test-diagnostics", 3);

    @Test
    void behindABlockedCallTheNewestAreDroppedAndCounted() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch unblock = new CountDownLatch(1);
        CountDownLatch drained = new CountDownLatch(3);
        List<Integer> made = new CopyOnWriteArrayList<>();
        Thread client =
                ClientThreads.daemon(
                        "test-client",
                        () -> {
                            diagnostics.run(
                                    () -> {
                                        blocked.countDown();
                                        Patience.await(unblock);
                                    });
                            Patience.await(blocked);
                            IntStream.range(0, 10)
                                    .forEach(
                                            call ->
                                                    diagnostics.run(
                                                            () -> {
                                                                made.add(call);
                                                                drained.countDown();
                                                            }));
                        });
        client.start();
        client.join();
        assertThat(made).isEmpty();
        assertThat(diagnostics.takeDropped()).isEqualTo(7);

        unblock.countDown();
        Patience.await(drained);
        assertThat(made).containsExactly(0, 1, 2);
    }
}
