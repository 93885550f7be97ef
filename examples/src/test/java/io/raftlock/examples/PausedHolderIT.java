package io.raftlock.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The demonstration of a paused holder, on one real node. */
class PausedHolderIT {
    private static final Duration BOUND = Duration.ofMinutes(5);

    @Test
    void aPausedHolderDamagesTheDataUnlessItIsGuarded() {
        demonstrate(Database.H2);
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    @Tag("long")
    void soItDoesOnADatabaseServer(Database database) {
        demonstrate(database);
    }

    private static void demonstrate(Database database) {
        List<String> arguments = new ArrayList<>();
        if (database != Database.H2) {
            arguments.add(database.url());
        }
        Path folder = Path.of("target", "paused-holder", database.name());
        try (ProcessCluster cluster = ProcessCluster.layOut(folder, 1, List.of())) {
            cluster.start();
            arguments.addAll(List.of(cluster.endpoints()));
            Programs.Result result =
                    Programs.run(
                            BOUND,
                            Programs.java(
                                    Programs.SMALL_JVM,
                                    PausedHolderDemo.class.getName(),
                                    arguments),
                            "",
                            Map.of());
            assertThat(result.exitCode()).as(result.output()).isZero();
            assertThat(result.output())
                    .contains(
                            "balance is 50: A's 10 are lost",
                            "A        is refused: the token",
                            "balance is 60");
        }
    }
}
