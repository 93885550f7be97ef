package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class AlarmTest {
    private static final long SOON = Duration.ofMillis(20).toNanos();

    private final LinkedBlockingQueue<Long> rung = new LinkedBlockingQueue<>();
    private final Alarm alarm = new Alarm(() -> rung.add(System.nanoTime()), "alarm");

    @Test
    void runsTheTaskOnceAtItsTime() throws Exception {
        alarm.start();
        for (int i = 0; i < 5; i++) {
            long at = System.nanoTime() + SOON;
            alarm.set(at);
            Long when = rung.poll(Patience.SECONDS, TimeUnit.SECONDS);
            assertThat(when).isNotNull();
            assertThat(when - at).isNotNegative();
        }
        assertThat(rung.poll(3 * SOON, TimeUnit.NANOSECONDS)).isNull();
        alarm.stop();
    }

    @Test
    void runsTheTaskAtOnceIfTheTimeHasPassed() throws Exception {
        alarm.start();
        alarm.set(System.nanoTime() - SOON);
        assertThat(rung.poll(Patience.SECONDS, TimeUnit.SECONDS)).isNotNull();
        alarm.stop();
    }

    @Test
    void keepsTheTimeThatWasSetFirst() throws Exception {
        alarm.start();
        long first = System.nanoTime() + SOON;
        alarm.set(first);
        alarm.set(first + Duration.ofHours(1).toNanos());
        assertThat(rung.poll(Patience.SECONDS, TimeUnit.SECONDS)).isNotNull();
        alarm.stop();
    }

    @Test
    void doesNotRunTheTaskAfterItsEnd() throws Exception {
        alarm.start();
        alarm.set(System.nanoTime() + SOON);
        alarm.stop();
        rung.clear();
        alarm.set(System.nanoTime());
        assertThat(rung.poll(3 * SOON, TimeUnit.NANOSECONDS)).isNull();
    }
}
