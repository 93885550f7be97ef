package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/** Which options {@code scripts/raft-lock} gives to the JVM, as the JVM reports them. */
class JvmOptionsTest {
    private static Installation installed;

    @BeforeAll
    static void install(@TempDir Path folder) throws IOException {
        installed = Installation.in(folder, TestPorts.unusedAddress());
        Files.writeString(folder.resolve("flags"), "+UseG1GC\n");
        Files.writeString(
                folder.resolve("options"), "# don't use -XX:+UseZGC\n\"-Xmx200m\"\n-verbose:gc\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    server  | RAFT_LOCK_JAVA_OPTS | -XX:+UseGCOverheadLimit               |  512 | Serial
                    server  | RAFT_LOCK_JAVA_OPTS | -Xms256m                              |  512 | Serial
                    server  | RAFT_LOCK_JAVA_OPTS | -Xms1G                                | 1024 | Serial
                    server  | RAFT_LOCK_JAVA_OPTS | -XX:MaxHeapSize=96m                   |   96 | Serial
                    server  | RAFT_LOCK_JAVA_OPTS | -XX:MaxRAM=4g -XX:MaxRAMPercentage=50 | 2048 | Serial
                    server  | JAVA_TOOL_OPTIONS   | -Xmx100m -XX:+UseG1GC                 |  100 | G1
                    server  | JDK_JAVA_OPTIONS    | @options                              |  200 | Serial
                    server  | _JAVA_OPTIONS       | -XX:+UseParallelGC                    |  512 | Parallel
                    status  | JDK_JAVA_OPTIONS    | -XX:+UseG1GC -XX:G1HeapRegionSize=32m |  512 | G1
                    status  | RAFT_LOCK_JAVA_OPTS | -XX:Flags=flags                       |  512 | G1
                    status  | RAFT_LOCK_JAVA_OPTS | -ea                                   |   64 | Serial
                    status  | JAVA_TOOL_OPTIONS   | -XX:VMOptionsFile=options             |  200 | Serial
                    restore | RAFT_LOCK_JAVA_OPTS | -Xms2g                                | 2048 | Serial
                    restore | RAFT_LOCK_JAVA_OPTS | -Xmx2g -Xlog:gc*                      | 2048 | Serial
                    status  | RAFT_LOCK_COMMAND_JAVA_OPTS | -Xmx80m                       |   80 | Serial
                    server  | RAFT_LOCK_COMMAND_JAVA_OPTS | -Xmx80m                       |  512 | Serial
                    """)
    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    void theDefaultsYieldToTheUser(
            String command, String variable, String options, long heapMib, String collector) {
        String script =
                """
                export %s='%s'
                RAFT_LOCK_JAVA_OPTS="$RAFT_LOCK_JAVA_OPTS -XX:+PrintCommandLineFlags --dry-run" raft-lock %s
                """;
        assertThat(installed.run(script.formatted(variable, options, command)))
                .contains(
                        "-XX:MaxHeapSize=%d ".formatted(heapMib << 20),
                        "-XX:+Use" + collector + "GC");
    }

    @ParameterizedTest
    @ValueSource(strings = {"RAFT_LOCK_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    @SuppressWarnings("InlineFormatString") // too long to stand in the call
    void aCommandLeavesThePortsAndLogsOfItsNodeAlone(String variable) throws IOException {
        String script =
                """
                echo 'of the node' >gc.log
                export %s='-Dcom.sun.management.jmxremote.port=%d -Xlog:gc*:file=gc.log -verbose:gc
                    -javaagent:exporter.jar -XX:+PrintCommandLineFlags'
                raft-lock --version 2>/dev/null && cat gc.log*
                """;
        try (ServerSocket jmx = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(installed.run(script.formatted(variable, jmx.getLocalPort())).lines())
                    .containsExactly("raft-lock (not packaged)", "of the node");
        }
    }

    @Test
    void quotedOptionsReachACommandUnchanged() {
        String script =
                """
                JAVA_TOOL_OPTIONS="-verbose:gc -Dquoted='a \\"b\\" #c\\\\d'" \\
                    RAFT_LOCK_JAVA_OPTS='-XshowSettings:properties -version' raft-lock status
                """;
        assertThat(installed.run(script)).contains("quoted = a \"b\" #c\\d\n");
    }
}
