package io.raftlock.bench.scale;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class EntryTimesTest {
    @TempDir Path folder;

    @Test
    void eachCompleteLineIsReadOnce() throws IOException {
        Path file = folder.resolve(EntryTimer.FILE);
        EntryTimes times = new EntryTimes(folder);
        Files.writeString(file, "5\n900\n7");
        assertThat(times.next().getSum()).isEqualTo(905);
        Files.writeString(file, "5\n900\n70\n3\n");
        assertThat(times.next().getSum()).isEqualTo(73);
        assertThat(times.next().getCount()).isZero();
    }
}
