package io.raftlock.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

class LogQueueTest {
    @Test
    void blockedOutputDropsAndCountsLinesButKeepsRoomForImportantOnes() {
        List<String> written = new CopyOnWriteArrayList<>();
        List<Long> reported = new CopyOnWriteArrayList<>();
        LogQueue queue = new LogQueue(8, reported::add);
        Semaphore output = new Semaphore(0);
        queue.submit("node", false, output::acquireUninterruptibly);
        Await.until("the output blocks", Patience.LONG, output::hasQueuedThreads);

        IntStream.range(0, 100)
                .forEach(line -> queue.submit("node", false, () -> written.add("" + line)));
        queue.submit("node", true, () -> written.add("warning"));
        queue.submit("io.raftlock.audit", false, () -> written.add("audit"));
        queue.flush();
        assertThat(queue.dropped()).isEqualTo(94);
        assertThat(queue.isDropping()).isTrue();

        output.release();
        Await.until("all is written", Patience.LONG, () -> written.size() == 8);
        assertThat(written).containsExactly("0", "1", "2", "3", "4", "5", "warning", "audit");
        assertThat(reported).containsExactly(94L);
        assertThat(queue.isDropping()).isFalse();
    }
}
