package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/**
 * The published artifacts keep the {@link Signatures} of all releases, which are listed in {@code
 * src/test/api}. With {@code -Dapi.record}, those of this build are added to the lists.
 */
class ReleasedApiTest {
    private static final Path LISTS = Path.of("src", "test", "api");
    private static final String INDENT = "  ";

    /** Where not all public types are for programs, those that are. */
    private static final Map<String, String> API =
            Map.of(
                    "raft-lock-client",
                    "io.raftlock.(client|client.guard|protocol|tls).\\w+",
                    "raft-lock-server",
                    "io.raftlock.(cli.Main|server.(RaftLockServer|config.\\w+"
                            + "|raft.(EntryObserver|FatalHandler|Node\\w+Exception)))");

    static Stream<String> artifacts() {
        return Release.publishedModules().keySet().stream()
                .filter(artifact -> !artifact.equals("raft-lock-bom"));
    }

    @ParameterizedTest
    @MethodSource("artifacts")
    void theReleasedSignaturesStay(String artifact) throws IOException {
        Path list = LISTS.resolve(artifact + ".txt");
        Map<String, Set<String>> current =
                Signatures.of(
                        classes(artifact),
                        API.getOrDefault(artifact, ".*"),
                        artifacts().map(ReleasedApiTest::classes).toList());
        assertThat(breaks(read(list), current))
                .as("changes of %s that break programs built with a release", artifact)
                .isEmpty();
        if (Boolean.getBoolean("api.record")) {
            write(current, list);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    interface A { void a(); }  | interface A { void a(); default void b() {} } |
                    interface A { void a(); }  | interface A { default void a() {} }           |
                    class A { public int a; }  | class A extends B {} class B { public int a; } |
                    interface A { void a(); }  | interface A { void a(); void b(); }  | must now implement abstract void b()
                    interface A {}             | interface A extends Runnable {}      | must now implement abstract void run()
                    interface A { void a(); }  | interface A { int a(); }             | lost: abstract void a()
                    class A {}                 | final class A {}                     | lost: can be extended
                    record A(int a) {}         | record A(int a, int b) { public A(int a) { this(a, 0); } } | lost: is record(int a)
                    """)
    @Tag("slow")
    void additionsPassAndBreaksAreNamed(
            String before, String after, String expected, @TempDir Path folder) throws IOException {
        List<String> breaks =
                breaks(
                        compiled(before, folder.resolve("before")),
                        compiled(after, folder.resolve("after")));
        if (expected == null) {
            assertThat(breaks).isEmpty();
        } else {
            assertThat(breaks).anyMatch(each -> each.endsWith(expected));
        }
    }

    private static List<String> breaks(
            Map<String, Set<String>> released, Map<String, Set<String>> current) {
        List<String> breaks = new ArrayList<>();
        for (String type : released.keySet()) {
            Set<String> before = released.get(type);
            Set<String> now = current.get(type);
            if (now == null) {
                breaks.add(type + " is gone, or no longer public");
                continue;
            }
            for (String line : before) {
                if (!now.contains(line)
                        && !now.contains(line.replaceFirst("^(abstract|final) ", ""))) {
                    breaks.add(type + " has changed or lost: " + line);
                }
            }
            for (String line : now) {
                if (line.startsWith("abstract ")
                        && before.contains(Signatures.OPEN)
                        && !before.contains(line)) {
                    breaks.add("subtypes of " + type + " must now implement " + line);
                }
            }
        }
        return breaks;
    }

    private static Path classes(String artifact) {
        return Checkout.ROOT
                .resolve(Release.publishedModules().get(artifact))
                .resolve("target/classes");
    }

    private static Map<String, Set<String>> compiled(String type, Path folder) throws IOException {
        Path source = Files.createDirectories(folder.resolve("io/raftlock")).resolve("A.java");
        Files.writeString(source, "package io.raftlock; public " + type);
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(null, null, null, "-proc:none", source.toString()))
                .isZero();
        return Signatures.of(folder, ".*", List.of());
    }

    private static Map<String, Set<String>> read(Path list) throws IOException {
        Map<String, Set<String>> types = new TreeMap<>();
        Set<String> lines = new TreeSet<>();
        for (String line : Files.readAllLines(list)) {
            if (line.startsWith(INDENT)) {
                lines.add(line.strip());
            } else {
                lines = new TreeSet<>();
                types.put(line, lines);
            }
        }
        return types;
    }

    private static void write(Map<String, Set<String>> types, Path list) throws IOException {
        List<String> text = new ArrayList<>();
        types.forEach(
                (type, lines) -> {
                    text.add(type);
                    lines.forEach(line -> text.add(INDENT + line));
                });
        Files.write(list, text);
    }
}
