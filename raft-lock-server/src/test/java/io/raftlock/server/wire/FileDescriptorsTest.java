package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.wire.FileDescriptors.Use;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class FileDescriptorsTest {
    private long open;
    private int counts;
    private final FileDescriptors descriptors =
            new FileDescriptors(
                    () -> {
                        counts++;
                        return new FileDescriptors.Count(1_000, open);
                    });
    private final long nowNanos = System.nanoTime();

    private long flood(Use use) {
        for (int connection = 0; connection < 5_000; connection++) {
            open += descriptors.tryTake(use, nowNanos) ? 1 : 0;
        }
        return 1_000 - open;
    }

    @Test
    void allPortsTogetherLeaveTheirReserves() {
        assertThat(descriptors.tryTake(Use.MONITORING, nowNanos)).isTrue();
        assertThat(descriptors.isRefusing()).isFalse();

        assertThat(flood(Use.GATEWAY)).isEqualTo(506);
        assertThat(flood(Use.CLIENT)).isEqualTo(256);
        assertThat(flood(Use.MONITORING)).isEqualTo(128);
        assertThat(counts).isLessThan(40);
        assertThat(descriptors.isRefusing()).isTrue();
    }

    @Test
    void aClosedConnectionMakesRoom() {
        assertThat(flood(Use.CLIENT)).isEqualTo(256);
        open--;
        assertThat(descriptors.tryTake(Use.CLIENT, nowNanos + Duration.ofSeconds(1).toNanos()))
                .isTrue();
    }
}
