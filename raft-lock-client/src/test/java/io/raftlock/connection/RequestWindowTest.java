package io.raftlock.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

class RequestWindowTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final Request LARGE =
            new Request.Acquire(
                    new SessionId(1),
                    1,
                    0,
                    true,
                    new LockRequest(new LockName("a"), 1, 0, "m".repeat(991)));

    /** Keeps a path full for 20 s, and returns each request's wait in nanoseconds. */
    private static List<Long> waits(long kibPerSecond, long roundTripNanos) {
        record InFlight(long sentNanos, long answerNanos, LongConsumer inWindow) {}
        RequestWindow window = new RequestWindow(RequestWindow.CLIENT_BYTES, SECOND);
        Queue<InFlight> path = new ArrayDeque<>();
        List<Long> waits = new ArrayList<>();
        long freeNanos = 0;
        long nowNanos = 0;
        while (nowNanos < 20 * SECOND) {
            while (window.hasRoom()) {
                freeNanos = Math.max(freeNanos, nowNanos) + SECOND / kibPerSecond;
                path.add(
                        new InFlight(
                                nowNanos,
                                freeNanos + roundTripNanos,
                                window.send(LARGE, nowNanos)));
            }
            InFlight next = path.remove();
            nowNanos = next.answerNanos();
            next.inWindow().accept(nowNanos);
            waits.add(nowNanos - next.sentNanos());
        }
        return waits;
    }

    @ParameterizedTest
    @CsvSource({"500, 1", "500, 160", "5000, 1", "5000, 160", "20000, 300"})
    void aPathIsKeptBusyAndItsQueueShort(long kibPerSecond, long roundTripMillis) {
        List<Long> waits = waits(kibPerSecond, TimeUnit.MILLISECONDS.toNanos(roundTripMillis));

        assertThat(Collections.max(waits)).isLessThan(SECOND * 11 / 10);
        assertThat(waits.size()).isGreaterThan((int) (kibPerSecond * 17));
    }
}
