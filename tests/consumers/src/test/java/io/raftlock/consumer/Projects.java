package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.joining;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.ServerProcess;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

/**
 * The projects in {@code src/test/projects}, filled in with the examples of the manual. In their
 * files, <code>{{PAGE LANGUAGE}}</code> stands for a {@linkplain Checkout#codeBlock code block},
 * and <code>{{NAME}}</code> for a value of the top pom.
 */
final class Projects {
    /** Ends tests that hang; what is awaited always comes. */
    static final Duration LONG = Duration.ofMinutes(2);

    private static final Path TEMPLATES = Path.of("src", "test", "projects");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(?:([^}]+) )?([^ }]+)}}");
    private static final Pattern ADDRESS = Pattern.compile("[a-z]+-\\d[.]example:\\d+");

    private final Path folder;
    private final Release release;
    private final LoopbackPorts ports = new LoopbackPorts();
    private final Map<String, String> addresses = new HashMap<>();

    private Projects(Path folder, Release release) {
        this.folder = folder;
        this.release = release;
    }

    /** Writes the projects into a folder, and lets Maven resolve their dependencies. */
    static Projects resolve(Path folder, Release release) throws IOException {
        Projects projects = new Projects(folder, release);
        Folders.delete(folder);
        try (Stream<Path> files = Files.walk(TEMPLATES)) {
            for (Path template : files.filter(Files::isRegularFile).toList()) {
                Path file = folder.resolve(TEMPLATES.relativize(template));
                Files.createDirectories(file.getParent());
                Files.writeString(file, projects.fillIn(Checkout.read(template)));
            }
        }
        // Keeps Maven from taking the .mvn folder of the checkout.
        Files.createDirectory(folder.resolve(".mvn"));
        release.build(
                folder,
                "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath",
                "-Dmdep.outputFile=classpath.txt");
        return projects;
    }

    /** Replaces the placeholders, and what depends on the machine or the instance. */
    String fillIn(String template) {
        String text =
                PLACEHOLDER
                        .matcher(template)
                        .replaceAll(
                                found ->
                                        Matcher.quoteReplacement(
                                                found.group(1) == null
                                                        ? Checkout.pomValue(found.group(2))
                                                        : Checkout.codeBlock(
                                                                found.group(1), found.group(2))));
        return ADDRESS.matcher(text)
                .replaceAll(found -> address(found.group()))
                .replace("/mnt/builds/repository", release.repository().toString())
                .replace("/var/lib/billing/raft-lock", "data")
                .replace("/etc/billing/tls", folder.resolve("billing-tls").toString())
                .replace("app-1.example,app-2.example,app-3.example", "127.0.0.1")
                .replace(".nodeId(\"n1\")", ".nodeId(System.getenv(\"NODE_ID\"))");
    }

    /** Returns the loopback address for one of the manual. One node stands for all lock-N. */
    String address(String example) {
        return addresses.computeIfAbsent(
                example.replaceFirst("^lock-\\d", "lock-1"), _ -> "127.0.0.1:" + ports.next());
    }

    Path folder(String project) {
        return folder.resolve(project);
    }

    /** Returns the jars that Maven has resolved for a project. */
    List<Path> jars(String project) {
        String classPath = Checkout.read(folder(project).resolve("classpath.txt"));
        List<Path> jars = Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
        assertThat(jars)
                .as("the raft-lock jars of %s are from this build", project)
                .filteredOn(jar -> jar.getFileName().toString().startsWith("raft-lock"))
                .isNotEmpty()
                .allMatch(jar -> jar.startsWith(release.repository()));
        return jars;
    }

    /** Compiles the class {@code Main} of a project. */
    void compile(String project) {
        javac(
                "-cp",
                classPath(project, jars(project)),
                folder(project).resolve("Main.java").toString());
    }

    /**
     * Compiles {@code Main} of the client's project as a module that requires the client alone,
     * with the jars of a project, and returns the command that runs it.
     */
    List<String> compileAsModule(String project) throws IOException {
        Path module = Files.createDirectory(folder(project).resolve("app"));
        Path descriptor =
                Files.writeString(
                        module.resolve("module-info.java"),
                        "module app { requires io.raftlock.client; }");
        Path main =
                Files.writeString(
                        module.resolve("Main.java"),
                        "package app;\n" + Checkout.read(folder("client").resolve("Main.java")));
        String jars =
                jars(project).stream().map(Path::toString).collect(joining(File.pathSeparator));
        javac("-p", jars, "-d", module.toString(), descriptor.toString(), main.toString());
        return List.of(
                Programs.ofJdk("java"),
                "-p",
                module + File.pathSeparator + jars,
                "-m",
                "app/app.Main");
    }

    private static void javac(String... arguments) {
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        String[] all =
                Stream.concat(Stream.of("-parameters", "-proc:none"), Stream.of(arguments))
                        .toArray(String[]::new);
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, all);
        assertThat(exitCode).as(() -> errors.toString(StandardCharsets.UTF_8)).isZero();
    }

    /** Returns the command that runs a class of a project with these jars. */
    List<String> java(String project, List<Path> jars, String... classAndArguments) {
        List<String> command = new ArrayList<>();
        command.add(Programs.ofJdk("java"));
        command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of("-cp", classPath(project, jars)));
        command.addAll(List.of(classAndArguments));
        return command;
    }

    private String classPath(String project, List<Path> jars) {
        List<String> entries = new ArrayList<>(List.of(folder(project).toString()));
        jars.forEach(jar -> entries.add(jar.toString()));
        return String.join(File.pathSeparator, entries);
    }

    /** Waits until a program prints a text. Fails early if it ends or misses a class. */
    static void awaitOutput(ServerProcess program, String text) {
        String missingClass = NoClassDefFoundError.class.getSimpleName();
        Await.until(
                "\"%s\" is in %s".formatted(text, program.logFile()),
                LONG,
                () ->
                        !program.isRunning()
                                || program.log().contains(text)
                                || program.log().contains(missingClass));
        assertThat(program.log()).contains(text).doesNotContain(missingClass);
    }
}
