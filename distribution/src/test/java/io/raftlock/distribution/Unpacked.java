package io.raftlock.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftlock.harness.cluster.ClassData;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The archive in a folder, and a shell there. */
record Unpacked(Path folder) {
    /** Ends a script that hangs. On two busy cores, the longest ones take over four minutes. */
    static final Duration BOUND = Duration.ofMinutes(10);

    static final String JAVA_HOME = System.getProperty("java.home");

    /** Copying this is much faster than decompressing the jars again. */
    private static Path linkedTemplate;

    static Unpacked in(Path folder) {
        Unpacked archive = new Unpacked(folder);
        archive.run("tar --strip-components=1 -xf '%s'".formatted(built("raft-lock-%s.tar.gz")));
        return archive;
    }

    /**
     * Unpacks the archive with links to the built jars in place of its own, because the tests'
     * {@link ClassData} fits only those. {@link ArchiveIT} checks that they are identical.
     */
    static synchronized Unpacked withLinkedJars(Path folder) throws IOException {
        if (linkedTemplate == null) {
            Unpacked template =
                    in(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "linked"));
            template.run(
                    "for jar in *.jar lib/*.jar; do ln -sf '%s'/$jar $jar; done"
                            .formatted(Distribution.find().jar().getParent()));
            linkedTemplate = template.folder();
        }
        Unpacked archive = new Unpacked(folder);
        archive.run("cp -a '%s'/* .".formatted(linkedTemplate));
        return archive;
    }

    /** Returns the JVM options for nodes and commands. The launcher splits them at blanks. */
    String javaOptions() {
        // The JVM's own threshold: these nodes end before the launcher's early compilation pays
        // off.
        List<String> options =
                new ArrayList<>(
                        List.of("-XX:TieredStopAtLevel=1", "-XX:Tier3InvocationThreshold=200"));
        options.addAll(Programs.verifierFlags());
        if (Files.isSymbolicLink(folder.resolve(Distribution.find().jar().getFileName()))) {
            ClassData.flags().stream().filter(flag -> !flag.contains(" ")).forEach(options::add);
        }
        return String.join(" ", options);
    }

    /** Returns a file of the build, whose name has %s for the version. */
    static Path built(String name) {
        return Path.of("target", name.formatted(System.getProperty("raftlock.version")))
                .toAbsolutePath();
    }

    /** Returns a loopback address but for its last number, so that fixed ports are free there. */
    static String ownNetwork() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        return "127.%d.%d.".formatted(random.nextInt(1, 255), random.nextInt(255));
    }

    static void assumeInstalled(String... programs) {
        for (String program : programs) {
            assumeTrue(
                    Programs.attempt(List.of("sh", "-c", "command -v " + program)).exitCode() == 0,
                    program + " is not installed");
        }
    }

    /** Returns the output of a script, which has to succeed. */
    String run(String script) {
        Programs.Result result = attempt(List.of(), script);
        assertThat(result.exitCode()).as("%s%n%s", script, result.output()).isZero();
        return result.output();
    }

    /** Runs a script up to its first failure, in a shell that the wrapper starts. */
    Programs.Result attempt(List<String> wrapper, String script) {
        List<String> command = new ArrayList<>(wrapper);
        command.addAll(
                List.of("bash", "-euo", "pipefail", "-c", "cd '%s'%n%s".formatted(folder, script)));
        return Programs.run(
                BOUND,
                command,
                "",
                Map.of(
                        "JAVA_HOME",
                        JAVA_HOME,
                        "PATH",
                        JAVA_HOME + "/bin:" + System.getenv("PATH"),
                        "RAFT_LOCK_JAVA_OPTS",
                        javaOptions(),
                        "RAFT_LOCK_CACHE_DIR",
                        "none",
                        "no_proxy",
                        "*"));
    }
}
