package io.raftlock.harness.cluster;

import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The built node: one jar with its libraries beside it, started as an operator would start it.
 *
 * @param jar that {@code java -jar} takes
 */
public record Distribution(Path jar) {
    /** System property that names the folder of the jar. */
    public static final String FOLDER_PROPERTY = "raftlock.distribution";

    private static final Pattern JAR =
            Pattern.compile("raft-lock-server-[0-9.]+(-SNAPSHOT)?\\.jar");
    private static final String DEFAULT_FOLDER = "raft-lock-cli/target";

    /**
     * Finds the jar that the build has made.
     *
     * @throws IllegalStateException if there is none
     */
    public static Distribution find() {
        return findIfBuilt()
                .orElseThrow(
                        () ->
                                new IllegalStateException(
                                        "no built node in %s: package raft-lock-cli first"
                                                .formatted(folder())));
    }

    /** Finds the jar that the build has made; empty if there is none. */
    public static Optional<Distribution> findIfBuilt() {
        return in(folder());
    }

    /** Finds the jar of a build in a directory; empty if there is none. */
    public static Optional<Distribution> in(Path folder) {
        if (!Files.isDirectory(folder.resolve("lib"))) {
            return Optional.empty();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> JAR.matcher(file.getFileName().toString()).matches())
                    // A build leaves the jars of earlier versions behind.
                    .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                    .map(Distribution::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path folder() {
        String byDefault = SourceTree.file(DEFAULT_FOLDER).toString();
        return Path.of(System.getProperty(FOLDER_PROPERTY, byDefault)).toAbsolutePath().normalize();
    }

    /** Returns the command that runs {@code raft-lock}, to which arguments can be added. */
    public List<String> program(List<String> jvmFlags) {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java")));
        command.addAll(ClassData.flags());
        command.addAll(Programs.verifierFlags());
        command.addAll(jvmFlags);
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    /** Returns a command of {@code raft-lock} for that cluster, to which options can be added. */
    public List<String> command(List<String> endpoints, String... arguments) {
        List<String> command = program(Programs.SMALL_JVM);
        command.addAll(List.of(arguments));
        command.addAll(List.of("--endpoints", String.join(",", endpoints)));
        return command;
    }

    /** Returns the command that runs a node with this configuration. */
    public List<String> server(List<String> jvmFlags, Path configFile) {
        List<String> command = program(jvmFlags);
        command.addAll(List.of("server", "--config", configFile.toString()));
        return command;
    }
}
