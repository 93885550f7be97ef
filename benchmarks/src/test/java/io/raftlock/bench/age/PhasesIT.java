package io.raftlock.bench.age;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;

/** Heap, threads, descriptors and log volume stay level in the states that can last. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "processes are measured through /proc")
@Tag("long")
class PhasesIT {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @Test
    void aNodeThatWaitsForItsMembersStaysLevel() throws Exception {
        assertLevel(new PhaseRun(Phase.BOOTSTRAP, Duration.ofSeconds(10), Duration.ofSeconds(24)));
    }

    @ParameterizedTest
    @EnumSource
    void nodesStayLevelInEachLastingState(Phase phase) throws Exception {
        assertLevel(
                new PhaseRun(
                        phase, PhaseRun.WARM_UP, Duration.ofSeconds(PhaseRun.DEFAULT_SECONDS)));
    }

    private void assertLevel(PhaseRun run) throws Exception {
        AgeReport report = run.in(folder.resolve("nodes"));

        assertThat(report.isWithinBounds()).as("logs in %s%n%s", folder, report.table()).isTrue();
    }
}
