package io.raftlock.chaos.node;

import io.raftlock.chaos.net.Host;
import io.raftlock.harness.cluster.ClassData;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Programs;

import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The program of a node's process.
 *
 * @param jvmFlags flags of its JVM
 * @param classPath class path in order
 * @param environment variables in addition to those of this process
 */
public record NodeProgram(
        List<String> jvmFlags, List<Path> classPath, Map<String, String> environment) {
    private static final String MAIN = "io.raftlock.cli.Main";
    private static final List<String> JVM_FLAGS =
            List.of(
                    "-Xms64m",
                    "-Xmx192m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-Dio.netty.leakDetection.level=simple");

    public NodeProgram {
        jvmFlags = List.copyOf(jvmFlags);
        classPath = List.copyOf(classPath);
        environment = Map.copyOf(environment);
    }

    /** Returns the built distribution, with the observer that writes its journal. */
    public static NodeProgram built() {
        return new NodeProgram(JVM_FLAGS, List.of(Distribution.find().jar(), harness()), Map.of());
    }

    /** Returns this program with another build and without patches. */
    public NodeProgram withBuild(Distribution build) {
        return new NodeProgram(jvmFlags, List.of(build.jar(), harness()), environment);
    }

    /** Returns this program with the classes in a folder instead of the original ones. */
    public NodeProgram patchedBy(Path folder) {
        return new NodeProgram(
                jvmFlags,
                Stream.concat(Stream.of(folder.toAbsolutePath()), classPath.stream()).toList(),
                environment);
    }

    /** Returns this program with additional environment variables. */
    public NodeProgram with(Map<String, String> more) {
        Map<String, String> all = new LinkedHashMap<>(environment);
        all.putAll(more);
        return new NodeProgram(jvmFlags, classPath, all);
    }

    List<String> command(Host host, Path configFile) {
        List<String> command = new ArrayList<>(host.prefix());
        command.add(Programs.ofJdk("java"));
        command.add(host.hostsFlag());
        command.addAll(ClassData.flags());
        command.addAll(jvmFlags);
        command.add("-cp");
        command.add(classPath.stream().map(Path::toString).collect(Collectors.joining(":")));
        command.addAll(List.of(MAIN, "server", "--config", configFile.toString()));
        return command;
    }

    private static Path harness() {
        try {
            return Path.of(
                    NodeProgram.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("the harness cannot find its own classes", e);
        }
    }
}
