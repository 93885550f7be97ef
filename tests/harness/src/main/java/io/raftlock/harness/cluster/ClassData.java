package io.raftlock.harness.cluster;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.Programs;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The class-data archive that speeds up the start of nodes, commands and clients in tests and chaos
 * runs. A system property names it. A JVM ignores it if a jar has changed, or if the class path
 * does not begin with the node's jar, so it cannot hide a change or a planted bug.
 */
public final class ClassData {
    private static final String PROPERTY = "test.class-data";
    private static final String CLASS_LIST = "classes.txt";
    private static final Duration BOUND = Duration.ofMinutes(5);

    private ClassData() {}

    /** Returns the JVM flags that use the archive, or none if there is no archive. */
    public static List<String> flags() {
        Path archive = Path.of(System.getProperty(PROPERTY, ""));
        if (!Files.isRegularFile(archive)) {
            return List.of();
        }
        return List.of(
                "-XX:SharedArchiveFile=" + archive,
                // Mapped at its preferred address, the archive is shared instead of copied.
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:ArchiveRelocationMode=0",
                // A JVM reports an archive that does not fit on the standard output, which tests
                // parse.
                "-Xlog:disable");
    }

    /** As {@link Programs#java}, for a program that uses the client or the node's classes. */
    public static List<String> java(
            List<String> jvmFlags, String mainClass, List<String> arguments) {
        List<String> command = new ArrayList<>(Programs.java(jvmFlags, mainClass, arguments));
        if (!flags().isEmpty()) {
            int classPath = command.indexOf("-cp") + 1;
            command.set(
                    classPath,
                    Distribution.find().jar() + File.pathSeparator + command.get(classPath));
            command.addAll(1, flags());
        }
        return command;
    }

    /** Writes the archive for the built node to the file that the only argument names. */
    public static void main(String[] args) throws IOException {
        write(Path.of(args[0]).toAbsolutePath());
    }

    /** Writes an archive that is used until this JVM exits, unless there is one already. */
    public static void writeIfMissing() throws IOException {
        if (flags().isEmpty()) {
            Path directory = Files.createTempDirectory("raft-lock-class-data");
            Path archive = directory.resolve("classes.jsa");
            directory.toFile().deleteOnExit();
            archive.toFile().deleteOnExit();
            write(archive);
            System.setProperty(PROPERTY, archive.toString());
        }
    }

    private static void write(Path archive) throws IOException {
        Path work = archive.resolveSibling("training");
        Set<String> classes = new LinkedHashSet<>();
        for (Path list : train(work)) {
            List<String> lines = Files.readAllLines(list);
            // The last line of a killed process may be incomplete.
            for (String line : lines.subList(0, lines.size() - 1)) {
                // Each list numbers its classes. Only those of custom class loaders need the
                // numbers.
                if (!line.contains(" source: ")) {
                    classes.add(line.replaceFirst(" id: \\d+$", ""));
                }
            }
        }
        Path merged = Files.write(work.resolve("merged.txt"), classes);
        Path partial = work.resolve("partial.jsa");
        // Without AOTClassLinking, which loads every class at each start, and makes a JVM with the
        // launcher's options reject the archive.
        runJava(
                "-Xshare:dump",
                "-XX:SharedClassListFile=" + merged,
                "-XX:SharedArchiveFile=" + partial);
        Files.deleteIfExists(archive);
        Files.move(partial, archive);
        Folders.delete(work);
    }

    /**
     * Runs clusters with and without TLS and the common commands, and returns the lists of the
     * classes they loaded.
     */
    private static List<Path> train(Path work) {
        List<String> flags = new ArrayList<>(NodeProcess.JVM_FLAGS);
        flags.add("-XX:DumpLoadedClassList=" + CLASS_LIST);
        Path commands = work.resolve(CLASS_LIST);
        List<Path> lists = new ArrayList<>(List.of(commands));
        try (ProcessCluster cluster = ProcessCluster.layOut(work, 2, List.of(), flags);
                RaftLockClient client =
                        RaftLockClient.builder().endpoints(cluster.endpoints()).build()) {
            cluster.start();
            client.lock("training").tryAcquire(BOUND).orElseThrow().release();
            runJava(
                    "-XX:DumpLoadedClassList=" + commands,
                    "io.raftlock.cli.TrainingRun",
                    work.toString());
            cluster.nodes().forEach(node -> lists.add(node.logFile().resolveSibling(CLASS_LIST)));
        }
        try (TlsCluster cluster = new TlsCluster(work.resolve("secured"), 2, flags)) {
            cluster.start();
            cluster.nodes().forEach(node -> lists.add(node.logFile().resolveSibling(CLASS_LIST)));
        }
        return lists;
    }

    private static void runJava(String... arguments) {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java")));
        command.addAll(NodeProcess.JVM_FLAGS);
        command.addAll(List.of("-cp", Distribution.find().jar().toString()));
        command.addAll(List.of(arguments));
        Programs.check(BOUND, command, "");
    }
}
