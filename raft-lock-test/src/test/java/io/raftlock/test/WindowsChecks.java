package io.raftlock.test;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.embedded.EmbeddedNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/** The checks of scripts/test-windows. They need only the published jars. */
public final class WindowsChecks {
    private static final Path TEMP = Path.of(System.getProperty("java.io.tmpdir"));
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int NODES = 3;

    private final List<String> addresses = new ArrayList<>();
    private final EmbeddedNode[] nodes = new EmbeddedNode[NODES];
    private long fence;

    public static void main(String[] args) throws Exception {
        String system = System.getProperty("os.name");
        check(system + " with Java " + Runtime.version(), system.startsWith("Windows"));
        if (args[0].equals("test-clusters")) {
            new WindowsChecks().testClusters();
        } else {
            new WindowsChecks().embeddedNodes();
        }
        List<Path> left = list(TEMP, "raft-lock");
        check(
                "only this process's DLL is left: " + left,
                left.size() == 1
                        && left.get(0)
                                .toString()
                                .contains("-" + ProcessHandle.current().pid() + "-"));
    }

    private void testClusters() {
        for (boolean isInMemory : new boolean[] {false, true, false}) {
            try (TestCluster cluster = isInMemory ? new InMemoryCluster() : new TestCluster()) {
                RaftLockClient client = cluster.newClient();
                LockGrant kept = client.lock("kept").acquire();
                write(client);
                cluster.stop();
                cluster.restart();
                write(client);
                check(
                        cluster.getClass().getSimpleName() + " keeps a lock through a restart",
                        kept.isHeld() && !cluster.newClient().lock("kept").tryLock());
            }
        }
    }

    private void embeddedNodes() throws Exception {
        reserveAddresses();
        for (int i = 0; i < NODES; i++) {
            start(i);
        }
        try (RaftLockClient client =
                        RaftLockClient.builder().endpoints(nodes[0].endpoints()).build();
                LockGrant kept = client.lock("kept").acquire()) {
            await("three nodes serve", () -> Stream.of(nodes).allMatch(EmbeddedNode::isServing));
            int leader = leader();
            nodes[leader].close();
            write(client);
            check("the cluster fails over", leader() != leader);
            check("a lock is kept through the failover", kept.isHeld());

            // After three snapshots, the leader has dropped the entries that the stopped node
            // lacks.
            for (int i = 0; i < 3; i++) {
                write(client);
                List<Path> before = snapshots(leader());
                await(
                        "the leader takes a snapshot",
                        () -> {
                            write(client);
                            return !before.containsAll(snapshots(leader()));
                        });
            }
            tearLastWrite(leader);
            start(leader);
            await("a node with a torn write rejoins", nodes[leader]::isServing);
            nodes[(leader + 1) % NODES].close();
            write(client);
            check("it catches up and forms a majority", kept.isHeld());
        } finally {
            Stream.of(nodes).forEach(EmbeddedNode::close);
        }
        try (Stream<Path> files = Files.walk(TEMP.resolve("nodes"))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        check("the data of stopped nodes can be deleted", Files.notExists(TEMP.resolve("nodes")));
    }

    private void reserveAddresses() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < 2 * NODES; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            addresses.add("127.0.0.1:" + socket.getLocalPort());
            socket.close();
        }
    }

    private void start(int number) {
        EmbeddedNode.Builder builder =
                EmbeddedNode.builder()
                        .nodeId("n" + number)
                        .dataDirectory(directory(number))
                        .option("bootstrap", "true")
                        .option("snapshot.interval", "1s")
                        .option("snapshot.margin", "1");
        for (int i = 0; i < NODES; i++) {
            builder.member("n" + i, addresses.get(2 * i), addresses.get(2 * i + 1));
        }
        nodes[number] = builder.start();
    }

    private int leader() {
        for (int i = 0; i < NODES; i++) {
            if (nodes[i].status().contains(" leads ")) {
                return i;
            }
        }
        throw new AssertionError("no leader: " + Arrays.toString(nodes));
    }

    private static Path directory(int number) {
        return TEMP.resolve("nodes").resolve("n" + number);
    }

    private static List<Path> snapshots(int number) throws IOException {
        return list(directory(number).resolve("snapshot"), "snapshot_");
    }

    /** Appends the start of a record to the log, which the node has to truncate. */
    private static void tearLastWrite(int number) throws IOException {
        List<Path> logs = list(directory(number).resolve("log"), ".log");
        Path newest = logs.get(logs.size() - 1);
        Files.write(newest, new byte[] {1, 2, 3}, StandardOpenOption.APPEND);
    }

    private static List<Path> list(Path directory, String partOfName) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().contains(partOfName))
                    .sorted()
                    .toList();
        }
    }

    /** Takes a lock for a resource that accepts only rising tokens. */
    private void write(RaftLockClient client) {
        try (LockGrant grant = client.lock("orders/42").tryAcquire(LIMIT).orElseThrow()) {
            if (grant.token().value() <= fence) {
                throw new AssertionError(grant.token() + " is not above " + fence);
            }
            fence = grant.token().value();
        }
    }

    private static void await(String what, Callable<Boolean> condition) throws Exception {
        long endNanos = System.nanoTime() + LIMIT.toNanos();
        boolean holds = condition.call();
        while (!holds && System.nanoTime() - endNanos < 0) {
            Thread.sleep(50);
            holds = condition.call();
        }
        check(what, holds);
    }

    private static void check(String what, boolean holds) {
        if (!holds) {
            throw new AssertionError("FAILED " + what);
        }
        System.out.println("ok " + what);
    }
}
