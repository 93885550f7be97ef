package io.raftlock.bench.compare;

import io.raftlock.bench.load.OneLine;

import picocli.CommandLine;
import picocli.CommandLine.Option;

import java.time.Duration;

/** The options of a command that measures several things in turn. */
final class Turns {
    @Option(
            names = "--heat",
            paramLabel = "SECONDS",
            converter = Positive.class,
            description = "initial warm-up time per system (default: ${DEFAULT-VALUE})")
    private int heatSeconds;

    @Option(
            names = "--repeats",
            paramLabel = "N",
            converter = Positive.class,
            description = "runs per system (default: ${DEFAULT-VALUE})")
    private int repeats = 20;

    @Option(
            names = "--measure",
            paramLabel = "MILLIS",
            converter = Positive.class,
            description = "length of each measurement (default: ${DEFAULT-VALUE})")
    private int measureMillis = 500;

    Turns(int heatSeconds) {
        this.heatSeconds = heatSeconds;
    }

    /** Reads a count, or tells what was expected. */
    static final class Positive implements CommandLine.ITypeConverter<Integer> {
        @Override
        public Integer convert(String text) {
            if (!text.matches("[1-9][0-9]{0,8}")) {
                throw new CommandLine.TypeConversionException(
                        "found \"%s\", expected a positive integer".formatted(text));
            }
            return Integer.valueOf(text);
        }
    }

    Duration heat() {
        return Duration.ofSeconds(heatSeconds);
    }

    int repeats() {
        return repeats;
    }

    Duration measure() {
        return Duration.ofMillis(measureMillis);
    }

    /** Runs such a command, and returns its exit code. A failure is one line. */
    static int execute(Object command, String[] arguments) {
        return new CommandLine(command)
                .setExecutionExceptionHandler(
                        (failure, line, parsed) -> {
                            line.getErr()
                                    .println(line.getCommandName() + ": " + OneLine.of(failure));
                            return 1;
                        })
                .execute(arguments);
    }
}
