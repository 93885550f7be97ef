package io.raftlock.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.Version;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Programs;

import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A program that has another version of Netty, and nothing else that the node needs. */
class ForeignLibrariesIT {
    private static final Path FOREIGN = Path.of("target", "foreign");

    /** One class of each jar and directory that the program shares with this test. */
    private static final List<Class<?>> OWN =
            List.of(Program.class, EmbeddedNode.class, RaftLockClient.class, Logger.class);

    /** The program. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            try (EmbeddedNode node = EmbeddedNode.builder().temporary().start();
                    RaftLockClient client =
                            RaftLockClient.builder().endpoints(node.endpoints()).build();
                    LockGrant grant = client.lock("a").acquire()) {
                System.out.println("held: " + grant.isHeld());
            }
            System.out.println(
                    "netty: " + Version.identify().get("netty-common").artifactVersion());
            System.out.println("engine: " + has("com.alipay.sofa.jraft.Node"));
        }

        private static boolean has(String type) {
            try {
                return Class.forName(type).getClassLoader() != null;
            } catch (ClassNotFoundException missing) {
                return false;
            }
        }
    }

    @Test
    void aProgramKeepsItsOwnLibraries() throws IOException {
        List<String> command =
                List.of(
                        Programs.ofJdk("java"),
                        "-Xmx256m",
                        "-cp",
                        classPath(),
                        Program.class.getName());
        Programs.Result result = Programs.run(ThreeNodes.LONG, command, "", Map.of());
        assertThat(result.output().lines())
                .contains("held: true", "engine: false")
                .anyMatch(line -> line.startsWith("netty: 4.1."));
        assertThat(result.exitCode()).isZero();
    }

    private static String classPath() throws IOException {
        List<String> entries = new ArrayList<>();
        OWN.forEach(
                one ->
                        entries.add(
                                one.getProtectionDomain().getCodeSource().getLocation().getPath()));
        try (Stream<Path> foreign = Files.list(FOREIGN)) {
            foreign.map(Path::toString).forEach(entries::add);
        }
        return String.join(File.pathSeparator, entries);
    }

    @Test
    void theNodesRocksDbSharesNoSymbolsWithAnotherOne() throws IOException {
        String file = "META-INF/raft-lock/librocksdbjni-linux64.so";
        try (InputStream in = EmbeddedNode.class.getClassLoader().getResourceAsStream(file)) {
            byte[] library = in.readAllBytes();
            assertThat(NativeSymbols.makePrivate(library, "rocksdb")).isPositive();
            assertThat(NativeSymbols.makePrivate(library, "rocksdb")).isZero();
        }
    }
}
