package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
 * The published artifacts keep the {@link Signatures} of their released API, which are listed in
 * {@code src/test/api}. With {@code -Dapi.record}, those of this build replace the lists, except
 * for {@link Internals}.
 */
class ReleasedApiTest {
    private static final Path LISTS = Path.of("src", "test", "api");
    private static final String INDENT = "  ";
    private static final Internals INTERNALS = new Internals();

    @BeforeAll
    static void findInternals() throws IOException {
        String byDefault = Checkout.elements(Checkout.ROOT.resolve("pom.xml"), "public.api").get(0);
        for (Path module : artifacts().map(ReleasedApiTest::module).toList()) {
            List<String> own = Checkout.elements(module.resolve("pom.xml"), "public.api");
            INTERNALS.scan(module.resolve("src/main/java"), own.isEmpty() ? byDefault : own.get(0));
        }
    }

    static Stream<String> artifacts() {
        return Release.publishedModules().keySet().stream()
                .filter(artifact -> !artifact.equals("raft-lock-bom"));
    }

    @ParameterizedTest
    @MethodSource("artifacts")
    void theReleasedSignaturesStay(String artifact) throws IOException {
        Path list = LISTS.resolve(artifact + ".txt");
        List<Path> classPath = artifacts().map(ReleasedApiTest::classes).toList();
        Map<String, Set<String>> released = read(list);
        assertThat(released.keySet()).noneMatch(INTERNALS::hasType);
        Map<String, Set<String>> current =
                Signatures.of(classes(artifact), released.keySet(), classPath);
        assertThat(breaks(released, current))
                .as("changes of %s that break programs built with a release", artifact)
                .isEmpty();
        if (Boolean.getBoolean("api.record")) {
            write(Signatures.ofApi(classes(artifact), INTERNALS, classPath), list);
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

    @Test
    void theModulesDeclareWhatIsInternal() {
        assertThat(
                        List.of(
                                "client.RaftLockClient",
                                "protocol.SessionId",
                                "server.config.NodeConfig",
                                "embedded.EmbeddedNode"))
                .noneMatch(name -> INTERNALS.hasType("io.raftlock." + name));
        assertThat(List.of("protocol.Request.Hello", "tls.PemFile", "server.config.ConfigKeys"))
                .allMatch(name -> INTERNALS.hasType("io.raftlock." + name));
    }

    @Test
    @Tag("slow")
    void onlyApiIsRecorded(@TempDir Path folder) throws IOException {
        Path after = folder.resolve("after");
        Files.writeString(
                Files.createDirectories(after.resolve("io/raftlock")).resolve("Undocumented.java"),
                "package io.raftlock; public interface Undocumented {}");
        compiled(
                """
                        interface A extends Undocumented {
                            /** Internal, not
                             * public API. */
                            interface Marked { interface Nested {} }
                            interface Added { void required(Marked marked); }
                            /** Internal, not public API. */
                            int LIMIT = 1;
                            /** Internal, not public API. */
                            default void overloaded(String... marked) {}
                            default void overloaded(int unmarked) {}
                            default void uses(java.util.List<Marked.Nested> nested) {}
                            default void uses(Undocumented... undocumented) {}
                        }
                        """,
                after);
        Internals internals = new Internals();
        internals.scan(after, "io/other/*.java, io/raftlock/A.java");

        assertThat(Signatures.ofApi(after, internals, List.of()))
                .isEqualTo(
                        Map.of(
                                "io.raftlock.A",
                                interfaceWith("void overloaded(int)"),
                                "io.raftlock.A.Added",
                                interfaceWith("abstract void required(A.Marked)")));
    }

    private static Set<String> interfaceWith(String member) {
        return Set.of("is interface", Signatures.OPEN, member);
    }

    /** Removes a modifier that a member can lose without breaking programs. */
    private static String relaxed(String line) {
        return line.replaceFirst("^(abstract|final) ", "");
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
                if (!now.contains(line) && !now.contains(relaxed(line))) {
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

    private static Path module(String artifact) {
        return Checkout.ROOT.resolve(Release.publishedModules().get(artifact));
    }

    private static Path classes(String artifact) {
        return module(artifact).resolve("target/classes");
    }

    private static Map<String, Set<String>> compiled(String type, Path folder) throws IOException {
        Path source = Files.createDirectories(folder.resolve("io/raftlock")).resolve("A.java");
        Files.writeString(source, "package io.raftlock; public " + type);
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-proc:none",
                                        "-sourcepath",
                                        folder.toString(),
                                        source.toString()))
                .isZero();
        return Signatures.of(folder, Set.of("io.raftlock.A"), List.of());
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
