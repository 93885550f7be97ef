package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.UpgradeSchedules;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;

class RandomRunOptionsTest {
    private final CommandLine command = new CommandLine(new ChaosCommand());

    private RandomRunOptions parse(String... arguments) {
        command.parseArgs(arguments);
        return (RandomRunOptions) command.getMixins().get("random");
    }

    @ParameterizedTest
    @CsvSource({
        "--nodes 4, must be 3 or 5",
        "--soak -1, must be positive",
        "--judge missing, needs the directory of a run",
        "--server missing, needs a directory with the server jar",
        "--load 0, must be from 1 to 100",
        "--load 101, must be from 1 to 100",
        "--load 50 --smoke, applies only to random runs",
        "--load 50 --half-working, applies only to random runs",
        "--upgrade-from old --controls, applies only to a plain random run",
        "--upgrade-from old --resets, applies only to a plain random run",
        "--only UPGRADE, use --upgrade-from"
    })
    void aUsageErrorIsExplained(String arguments, String explanation) {
        StringWriter err = new StringWriter();

        assertThat(command.setErr(new PrintWriter(err)).execute(arguments.split(" ", -1)))
                .isEqualTo(2);
        assertThat(err.toString()).contains(explanation);
    }

    @Test
    void anEarlierReleaseNeedsAScheduleThatUpgradesIt() throws IOException {
        Schedule plain = NamedSchedules.find("smoke-c");

        assertThatThrownBy(() -> parse("--upgrade-from", "old").earlierRelease(plain))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("upgrades no node");
    }

    @Test
    void aScheduleThatUpgradesNeedsAnEarlierRelease() throws IOException {
        Schedule upgrade = UpgradeSchedules.addTo(NamedSchedules.find("smoke-c"));

        assertThatThrownBy(() -> parse().earlierRelease(upgrade))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("needs --upgrade-from");
    }
}
