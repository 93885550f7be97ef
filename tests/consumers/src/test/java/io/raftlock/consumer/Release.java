package io.raftlock.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.ServerProcess;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A local Maven repository with the jars of this build and the poms that a release publishes.
 * Builds that use it keep the user's settings, and read other libraries from the user's repository
 * without writing to it.
 */
final class Release {
    static final String VERSION = Checkout.pomValue("revision");

    /** Long enough for downloads on a slow machine. */
    static final Duration BUILD_BOUND = Duration.ofMinutes(10);

    private final Path repository;

    private Release(Path repository) {
        this.repository = repository;
    }

    /**
     * Copies every published module into a repository in the folder, which keeps earlier downloads.
     */
    static Release stage(Path folder) throws IOException {
        Release release = new Release(folder.resolve("repository"));
        Folders.delete(release.repository.resolve(Path.of("io", "raftlock")));
        Files.deleteIfExists(folder.resolve("maven.log"));
        Map<String, String> modules = publishedModules();
        release.build(
                folder,
                "--file=" + Checkout.ROOT.resolve("pom.xml"),
                "--activate-profiles=release",
                "--projects=" + String.join(",", modules.values()),
                "--also-make",
                "org.codehaus.mojo:flatten-maven-plugin:flatten@flatten");
        for (Map.Entry<String, String> module : modules.entrySet()) {
            Path target = Checkout.ROOT.resolve(module.getValue()).resolve("target");
            Path pom = release.file(module.getKey(), "pom");
            Files.createDirectories(pom.getParent());
            Files.copy(target.resolve(".flattened-pom.xml"), pom);
            if (!Checkout.elements(pom, "packaging").contains("pom")) {
                Path jar = release.file(module.getKey(), "jar");
                Files.copy(target.resolve(jar.getFileName()), jar);
            }
        }
        return release;
    }

    /** Returns the folders of the modules that {@code scripts/release} publishes, by artifact. */
    static Map<String, String> publishedModules() {
        Map<String, String> modules = new TreeMap<>();
        for (String module : Checkout.elements(Checkout.ROOT.resolve("pom.xml"), "module")) {
            Path pom = Checkout.ROOT.resolve(module).resolve("pom.xml");
            if (!module.startsWith("examples/")
                    && !Checkout.elements(pom, "maven.deploy.skip").contains("true")) {
                // The first is the parent's.
                modules.put(Checkout.elements(pom, "artifactId").get(1), module);
            }
        }
        return modules;
    }

    Path repository() {
        return repository;
    }

    Path file(String artifact, String extension) {
        return repository.resolve(
                Path.of(
                        "io",
                        "raftlock",
                        artifact,
                        VERSION,
                        artifact + "-" + VERSION + "." + extension));
    }

    /** Runs Maven in a folder, and fails if the build does. */
    void build(Path folder, String... arguments) {
        try (ServerProcess maven = maven(folder, arguments)) {
            maven.start();
            assertThat(maven.awaitExit(BUILD_BOUND)).as(maven::log).isZero();
        }
    }

    /** Returns a run of Maven that has not started yet. */
    ServerProcess maven(Path folder, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(System.getProperty("consumer.maven") + "/bin/mvn");
        command.add("--batch-mode");
        command.add("--no-transfer-progress");
        command.add("-Dmaven.repo.local=" + repository);
        command.add("-Dmaven.repo.local.tail=" + System.getProperty("consumer.repository"));
        for (String option : List.of("settings", "global-settings")) {
            Path file = Path.of(System.getProperty("consumer." + option, ""));
            if (Files.isRegularFile(file)) {
                command.add("--" + option + "=" + file);
            }
        }
        if (Boolean.getBoolean("consumer.offline")) {
            command.add("--offline");
        }
        command.addAll(List.of(arguments));
        ServerProcess maven = new ServerProcess("Maven", command, folder.resolve("maven.log"));
        maven.environment().put("JAVA_HOME", System.getProperty("java.home"));
        maven.environment()
                .merge("MAVEN_OPTS", "-XX:TieredStopAtLevel=1", (own, added) -> own + " " + added);
        return maven;
    }
}
