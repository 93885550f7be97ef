package io.raftlock.server.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class FileDescriptorsTest {
    private long free = 1_000;
    private int counts;
    private final FileDescriptors descriptors =
            new FileDescriptors(
                    256,
                    () -> {
                        counts++;
                        return free;
                    });

    @Test
    void connectionsLeaveTheReserveAndGetWhatIsClosedLater() {
        for (int connection = 0; connection < 5_000; connection++) {
            free -= descriptors.tryTake(0) ? 1 : 0;
        }
        assertThat(free).isEqualTo(256);
        assertThat(counts).isLessThan(15);

        free++;
        assertThat(descriptors.tryTake(Duration.ofSeconds(1).toNanos())).isTrue();
    }
}
