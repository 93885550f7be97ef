package io.raftlock.io;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

class LogQueueTest {
    @Test
    void blockedOutputDropsAndCountsLinesButKeepsRoomForImportantOnes()
            throws InterruptedException {
        List<String> written = new CopyOnWriteArrayList<>();
        List<Long> reported = new CopyOnWriteArrayList<>();
        LogQueue queue = new LogQueue(Thread::new, 8, reported::add);
        Semaphore blocked = new Semaphore(0);
        Semaphore output = new Semaphore(0);
        queue.submit(
                false,
                () -> {
                    blocked.release();
                    output.acquireUninterruptibly();
                });
        assertThat(blocked.tryAcquire(2, TimeUnit.MINUTES)).isTrue();

        IntStream.range(0, 100).forEach(line -> queue.submit(false, () -> written.add("" + line)));
        queue.submit(true, () -> written.add("warning"));
        queue.submit(true, () -> written.add("audit"));
        queue.flush(TimeUnit.MILLISECONDS.toNanos(10));
        assertThat(queue.dropped()).isEqualTo(94);
        assertThat(queue.isDropping()).isTrue();

        output.release();
        queue.flush(TimeUnit.MINUTES.toNanos(2));
        assertThat(written).containsExactly("0", "1", "2", "3", "4", "5", "warning", "audit");
        assertThat(reported).containsExactly(94L);
        assertThat(queue.isDropping()).isFalse();
    }
}
