package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Unchecked;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NameFailureTest {
    @TempDir Path folder;

    private Path first;
    private Path second;

    @BeforeEach
    void writeHostsFiles() throws IOException {
        first = Files.writeString(folder.resolve("n1.hosts"), "127.0.0.2 n2");
        second = Files.writeString(folder.resolve("n2.hosts"), "127.0.0.1 n1");
    }

    private ActiveFault begin(Duration timeout) {
        return NameFailure.begin(List.of(first, second), timeout);
    }

    @Test
    void lookUpsFindNothingUntilTheFaultEnds() throws IOException {
        ActiveFault fault = begin(Duration.ZERO);
        for (Path file : List.of(first, second, first)) {
            try (InputStream hosts = new FileInputStream(file.toFile())) {
                assertThat(hosts.read()).isEqualTo(-1);
            }
        }

        assertThat(fault.end()).isEqualTo("look-ups failed");

        assertThat(first).hasContent("127.0.0.2 n2");
        assertThat(second).hasContent("127.0.0.1 n1");
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("n1.hosts", "n2.hosts");
    }

    @Test
    void aLookUpThatHangsEndsWithTheFault() throws IOException {
        ActiveFault fault = begin(Duration.ofHours(1));
        try (InputStream hosts = new FileInputStream(first.toFile())) {
            CompletableFuture<Integer> read =
                    CompletableFuture.supplyAsync(() -> Unchecked.get(hosts::read));
            assertThat(read.copy()).failsWithin(Duration.ofMillis(200));

            fault.end();

            assertThat(read.join()).isEqualTo(-1);
        }
    }

    @Test
    void aFaultWithoutALookUpProvesNothingAndASecondOneChangesNothing() {
        ActiveFault fault = begin(Duration.ZERO);

        assertThat(begin(Duration.ZERO).end()).isEmpty();
        assertThat(Files.isRegularFile(first)).isFalse();

        assertThat(fault.end()).isEmpty();
        assertThat(first).hasContent("127.0.0.2 n2");
    }
}
