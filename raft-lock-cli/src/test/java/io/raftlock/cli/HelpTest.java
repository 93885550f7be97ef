package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.cli.run.ForkingControl;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

class HelpTest {
    private static final Pattern EXAMPLE = Pattern.compile("raft-lock ([^|>)]*)");

    private static Stream<CommandLine> below(CommandLine command) {
        return command.getSubcommands().values().stream()
                .flatMap(each -> Stream.concat(Stream.of(each), below(each)));
    }

    @Test
    void eachCommandHasExamplesThatParse() {
        assertThat(below(Main.commandLine(Map.of(), ForkingControl::new)))
                .allSatisfy(
                        command ->
                                assertThat(command.getCommandSpec().usageMessage().footer())
                                        .as(command.getCommandName())
                                        .isNotEmpty()
                                        .allSatisfy(HelpTest::parse));
    }

    private static void parse(String line) {
        Matcher example = EXAMPLE.matcher(line.replaceAll("'[^']*'", "quoted"));
        assertThat(example.find()).as(line).isTrue();
        String[] words = example.group(1).strip().split(" +");
        Main.commandLine(Map.of(), ForkingControl::new, words).parseArgs(words);
    }

    @Test
    void eachCommandWithAResultHasJson() {
        assertThat(below(Main.commandLine(Map.of(), ForkingControl::new)))
                .filteredOn(
                        command ->
                                command.getSubcommands().isEmpty()
                                        && command.getCommandSpec().findOption("--json") == null)
                .extracting(CommandLine::getCommandName)
                .containsExactly("server", "completion");
    }

    @Test
    void allCommandsThatContactAClusterTakeTheSameConnectionOptions() {
        List<String> local =
                List.of(
                        "server",
                        "init",
                        "bootstrap",
                        "inspect",
                        "restore",
                        "recover",
                        "certs",
                        "completion");
        List<String> options =
                List.of(
                        "--endpoints",
                        "--config",
                        "--cluster",
                        "--timeout",
                        "--ca",
                        "--server-name",
                        "--cert",
                        "--key",
                        "--user",
                        "--secret-file");
        assertThat(below(Main.commandLine(Map.of(), ForkingControl::new)))
                .filteredOn(command -> command.getSubcommands().isEmpty())
                .map(CommandLine::getCommandSpec)
                .filteredOn(spec -> !local.contains(spec.qualifiedName().split(" ", 2)[1]))
                .isNotEmpty()
                .allSatisfy(
                        spec ->
                                assertThat(spec.optionsMap().keySet())
                                        .as(spec.qualifiedName())
                                        .containsAll(options));
    }

    @Test
    void bashCompletesOptions(@TempDir Path folder) throws IOException {
        CapturedProgram program = new CapturedProgram();
        assertThat(program.run("completion")).isZero();
        String tab =
                "COMP_WORDS=(raft-lock release --gr); COMP_CWORD=2; COMP_LINE=${COMP_WORDS[*]}\n"
                        + "_complete_raft-lock 2>&-; echo \"${COMPREPLY[@]}\"";
        Path script = Files.writeString(folder.resolve("tab.bash"), program.out() + tab);
        assertThat(Programs.check(List.of("bash", script.toString())).strip()).isEqualTo("--grace");
    }
}
