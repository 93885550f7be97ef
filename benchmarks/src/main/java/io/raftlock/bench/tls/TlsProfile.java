package io.raftlock.bench.tls;

import io.raftlock.bench.load.MarkdownTable;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.host.Programs;

import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where nodes spend their time in Java code, by the samples of Flight Recorder. It does not see the
 * kernel.
 */
final class TlsProfile {
    static final String OTHER = "not TLS";

    /** A real-time signal of Linux. */
    private static final String FREE_SIGNAL = "40";

    /** A part of the work, known by how the names of its classes begin. */
    private record Part(String name, List<String> prefixes) {}

    private static final List<Part> PARTS =
            List.of(
                    new Part(
                            "the cipher, and setting it up for each record",
                            List.of("javax.crypto.", "com.sun.crypto.")),
                    new Part(
                            "records and locks of the JDK's SSLEngine",
                            List.of("sun.security.ssl.")),
                    new Part(
                            "buffers and queues of Netty's SslHandler",
                            List.of("io.netty.handler.ssl.")));

    private final List<NodeProcess> nodes;

    private TlsProfile(List<NodeProcess> nodes) {
        this.nodes = nodes;
    }

    /**
     * To be called before the node starts. The JVM samples with SIGUSR2 unless told otherwise, and
     * the engine takes that signal.
     */
    static void prepare(NodeProcess node) {
        node.environment().put("_JAVA_SR_SIGNUM", FREE_SIGNAL);
    }

    static TlsProfile start(List<NodeProcess> nodes) {
        nodes.forEach(node -> jcmd(node, "JFR.start", "settings=profile"));
        return new TlsProfile(nodes);
    }

    private static void jcmd(NodeProcess node, String command, String option) {
        Programs.check(
                Duration.ofMinutes(1),
                List.of(
                        Programs.ofJdk("jcmd"),
                        String.valueOf(node.pid()),
                        command,
                        "name=tls",
                        option),
                "");
    }

    /** Leaves a recording in the folder of each node, and returns a table of the parts. */
    String stop() throws IOException {
        Map<String, Integer> samples = new TreeMap<>();
        for (NodeProcess node : nodes) {
            Path file = node.spec().folder().resolve("node.jfr");
            jcmd(node, "JFR.stop", "filename=\"" + file + '"');
            for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
                if (event.getEventType().getName().equals("jdk.ExecutionSample")
                        && event.getStackTrace() != null) {
                    List<String> classes =
                            event.getStackTrace().getFrames().stream()
                                    .map(frame -> frame.getMethod().getType().getName())
                                    .toList();
                    samples.merge(partOf(classes), 1, Integer::sum);
                }
            }
        }
        int all = samples.values().stream().mapToInt(Integer::intValue).sum();
        MarkdownTable table = new MarkdownTable(List.of("Java code of the nodes", "samples", "%"));
        samples.entrySet().stream()
                .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .forEach(
                        part ->
                                table.row(
                                        List.of(
                                                part.getKey(),
                                                part.getValue().toString(),
                                                String.valueOf(
                                                        Math.round(
                                                                100.0 * part.getValue() / all)))));
        return table.text();
    }

    /**
     * Names the part that a stack is in. What TLS has passed on to the next handler is not its
     * work.
     *
     * @param classes of the frames, the innermost first
     */
    static String partOf(List<String> classes) {
        return classes.stream()
                .takeWhile(name -> !name.endsWith("ChannelHandlerContext"))
                .flatMap(
                        name ->
                                PARTS.stream()
                                        .filter(
                                                part ->
                                                        part.prefixes().stream()
                                                                .anyMatch(name::startsWith)))
                .map(Part::name)
                .findFirst()
                .orElse(OTHER);
    }
}
