package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.SourceTree;
import io.raftlock.server.Patience;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;

/** The scripts and the classes under test, laid out as in the archive. */
record Installation(Path root, String endpoints) {
    private static final List<String> SCRIPTS =
            List.of(
                    "raft-lock",
                    "class-data",
                    "lib.sh",
                    "lib-jvm.sh",
                    "lib-run.sh",
                    "lib-class-data.sh");

    static Installation in(Path root, String endpoints) throws IOException {
        Path bin = Files.createDirectories(root.resolve("bin"));
        for (String script : SCRIPTS) {
            Files.copy(
                    SourceTree.file("scripts/" + script),
                    bin.resolve(script),
                    StandardCopyOption.COPY_ATTRIBUTES);
        }
        Files.createDirectories(root.resolve("lib"));
        List<String> jars = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            Path source = Path.of(entry).toAbsolutePath();
            if (source.getFileName().toString().startsWith("picocli-")) {
                // A class-data archive leaves out the jars that a manifest names by absolute path.
                Files.copy(source, root.resolve("lib/picocli.jar"));
                jars.add("lib/picocli.jar");
            } else if (Files.isRegularFile(source)) {
                jars.add(source.toUri().getRawPath());
            } else if (source.endsWith("classes")) {
                String name = "lib/" + jars.size() + ".jar";
                pack(source, root.resolve(name));
                jars.add(name);
            }
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, String.join(" ", jars));
        new JarOutputStream(Files.newOutputStream(root.resolve("raft-lock-server-0.jar")), manifest)
                .close();
        return new Installation(root, endpoints);
    }

    private static void pack(Path classes, Path jar) {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(
                        tool.run(
                                System.out,
                                System.err,
                                "c0f",
                                jar.toString(),
                                "-C",
                                classes.toString(),
                                "."))
                .isZero();
    }

    /**
     * Returns a shell in the root, with the program on its PATH and no signal blocked or ignored.
     */
    ProcessBuilder shell(String script) {
        ProcessBuilder builder = new ProcessBuilder(commandLine(script));
        builder.environment().putAll(environment());
        return builder;
    }

    /** Returns both outputs of such a shell, which has to succeed. */
    String run(String script) {
        Programs.Result result =
                Programs.run(Patience.LONG, commandLine(script), "", environment());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output().strip();
    }

    private List<String> commandLine(String script) {
        return List.of(
                "env",
                "--default-signal",
                "--chdir",
                root.toString(),
                "--unset=JAVA_TOOL_OPTIONS",
                "bash",
                "-c",
                script);
    }

    private Map<String, String> environment() {
        return Map.of(
                "PATH",
                root.resolve("bin") + ":" + System.getenv("PATH"),
                "JAVA_HOME",
                System.getProperty("java.home"),
                "RAFT_LOCK_ENDPOINTS",
                endpoints,
                "RAFT_LOCK_JAVA_OPTS",
                String.join(" ", Programs.verifierFlags()),
                "RAFT_LOCK_CACHE_DIR",
                "none");
    }
}
