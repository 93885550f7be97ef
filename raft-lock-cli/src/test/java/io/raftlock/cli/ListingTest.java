package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import picocli.CommandLine;

import java.util.List;

class ListingTest {
    @CommandLine.Command
    private static final class Command {
        @CommandLine.Mixin final Output output = new Output();
    }

    @ParameterizedTest
    @CsvSource({"'', 2, refused", "second, 1, 'the list is incomplete: refused'"})
    void onlyARefusalOfTheFirstPageBlamesTheArguments(
            String refusedCursor, int exitCode, String message) {
        Output output = new CommandLine(new Command()).<Command>getCommand().output;
        Listing.PageSource<String> source =
                (cursor, size) -> {
                    if (cursor.equals(refusedCursor)) {
                        throw new CommandException(ExitCode.CANNOT_START, "refused");
                    }
                    return new Listing.Page<>(
                            List.of(), "second", name -> JsonText.object(), List::of);
                };

        assertThatExceptionOfType(CommandException.class)
                .isThrownBy(
                        () ->
                                new Listing()
                                        .print(
                                                "locks",
                                                new TextTable(List.of("NAME"), List.of()),
                                                source,
                                                output))
                .withMessage(message)
                .returns(exitCode, CommandException::exitCode);
    }
}
