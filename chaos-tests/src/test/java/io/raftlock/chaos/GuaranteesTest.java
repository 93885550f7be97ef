package io.raftlock.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Every promise and every known failure mode names tests, and those tests exist. */
class GuaranteesTest {
    private static final Path GUARANTEES = SourceTree.file("docs/guarantees.md");
    private static final Path FAILURE_MODES = SourceTree.file("chaos-tests/KNOWN-FAILURE-MODES.md");

    /** A test class, and optionally one of its methods. */
    private static final Pattern REFERENCE = Pattern.compile("`(\\w+(?:Test|IT))(?:\\.(\\w+))?`");

    @Test
    void everyNamedTestExists() throws IOException {
        Map<String, String> sources = testSources();
        List<MatchResult> named =
                references(Files.readString(GUARANTEES) + Files.readString(FAILURE_MODES));
        assertThat(named).hasSizeGreaterThan(100);
        assertThat(named.stream().filter(test -> !exists(test, sources)).map(MatchResult::group))
                .isEmpty();
    }

    @Test
    void everyPromiseNamesOneToThreeTests() throws IOException {
        assertThat(promises())
                .hasSizeGreaterThan(40)
                .allSatisfy(promise -> assertThat(references(promise)).hasSizeBetween(1, 3));
    }

    @Test
    void everyKnownFailureNamesATestOrSaysWhyThereIsNone() throws IOException {
        List<String> failures =
                Files.readAllLines(FAILURE_MODES).stream()
                        .dropWhile(line -> !line.startsWith("| failure |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("| "))
                        .toList();
        assertThat(failures).hasSizeGreaterThanOrEqualTo(42);
        assertThat(failures)
                .allMatch(
                        line -> REFERENCE.matcher(line).find() || line.contains("does not apply:"));
    }

    @Test
    void everyPromiseAndKnownFailureHasATestThatCiRuns() throws IOException {
        Map<String, String> sources = testSources();
        Stream<String> failures =
                Files.readAllLines(FAILURE_MODES).stream().filter(REFERENCE.asPredicate());
        assertThat(Stream.concat(promises().stream(), failures))
                .noneMatch(
                        text -> references(text).stream().allMatch(test -> isLong(test, sources)));
    }

    private static boolean isLong(MatchResult test, Map<String, String> sources) {
        // No blank line separates an annotation from its declaration.
        return Pattern.compile("\n\n")
                .splitAsStream(sources.get(test.group(1)))
                .filter(block -> block.contains("@Tag(\"long\")"))
                .anyMatch(
                        block ->
                                block.contains("class " + test.group(1) + " ")
                                        || block.contains("void " + test.group(2) + "("));
    }

    private static List<String> promises() throws IOException {
        String page = Files.readString(GUARANTEES);
        String section =
                page.substring(
                        page.indexOf("\n## Promises"), page.indexOf("\n## What is not promised"));
        return Pattern.compile("\n\n\\*\\*").splitAsStream(section).skip(1).toList();
    }

    private static List<MatchResult> references(String text) {
        return REFERENCE.matcher(text).results().toList();
    }

    private static boolean exists(MatchResult test, Map<String, String> sources) {
        String source = sources.get(test.group(1));
        String method = test.group(2);
        return source != null && (method == null || source.contains("void " + method + "("));
    }

    private static Map<String, String> testSources() throws IOException {
        Map<String, String> sources = new TreeMap<>();
        for (Path parent :
                List.of(
                        SourceTree.root(),
                        SourceTree.file("integrations"),
                        SourceTree.file("tests"))) {
            try (Stream<Path> modules = Files.list(parent)) {
                for (Path module : modules.toList()) {
                    Path tests = module.resolve("src/test/java");
                    if (Files.isDirectory(tests)) {
                        addSources(tests, sources);
                    }
                }
            }
        }
        return sources;
    }

    private static void addSources(Path directory, Map<String, String> sources) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                String name = file.getFileName().toString().replace(".java", "");
                sources.merge(name, Files.readString(file), String::concat);
            }
        }
    }
}
