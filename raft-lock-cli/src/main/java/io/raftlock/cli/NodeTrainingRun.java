package io.raftlock.cli;

import io.raftlock.client.RaftLockClient;
import io.raftlock.io.HostPort;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.config.ConfigLoader;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a throwaway cluster of two nodes on loopback until it grants a lock, so that {@code
 * scripts/class-data} can record the classes that a node loads.
 */
final class NodeTrainingRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String LOOPBACK = "127.0.0.1";

    private NodeTrainingRun() {}

    /** Runs the cluster. The only argument is a scratch directory. */
    public static void main(String[] args) {
        int code = ExitCode.FATAL;
        try {
            Future<?> training =
                    Executors.newSingleThreadExecutor()
                            .submit(
                                    () -> {
                                        train(Path.of(args[0]));
                                        return true;
                                    });
            training.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            code = ExitCode.OK;
        } catch (ExecutionException | InterruptedException | TimeoutException failure) {
            System.err.println("raft-lock: the training run failed: " + failure);
        } finally {
            // Skip the node's shutdown hook, which would replace the exit code.
            Runtime.getRuntime().halt(code);
        }
    }

    private static void train(Path directory) throws Exception {
        List<String> addresses = freeAddresses(5);
        String members =
                "members: [{id: n1, client: '%s', raft: '%s'}, {id: n2, client: '%s', raft: '%s'}]"
                        .formatted(addresses.subList(0, 4).toArray());
        String admin = addresses.get(4);
        Path first = configure(directory, "n1", members);
        Path second = configure(directory, "n2", members + "\nadmin-address: " + admin);
        // Logging must be initialized before two threads use it.
        QueuedAppender.install();
        new Thread(() -> Main.main(new String[] {"server", "--config", second.toString()})).start();
        RaftLockServer _ =
                RaftLockServer.start(
                        ConfigLoader.of(first).node(),
                        (message, cause) -> Runtime.getRuntime().halt(ExitCode.FATAL));
        try (RaftLockClient client = RaftLockClient.builder().endpoints(addresses.get(0)).build()) {
            client.lock("training").tryAcquire(TIMEOUT).orElseThrow().release();
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().equals("warm-up")) {
                thread.join();
            }
        }
        try (Socket probe =
                new Socket(InetAddress.getLoopbackAddress(), HostPort.parse(admin).port())) {
            probe.getOutputStream()
                    .write("GET /health HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            probe.getInputStream().transferTo(System.out);
        }
    }

    private static Path configure(Path directory, String id, String settings) throws IOException {
        String dataDirectory = directory.resolve(id).toAbsolutePath().toString();
        return Files.writeString(
                directory.resolve(id + ".yaml"),
                "cluster: class-data\nbootstrap: true\nnode-id: %s\ndata-dir: '%s'\n%s\n"
                        .formatted(id, dataDirectory.replace("'", "''"), settings));
    }

    private static List<String> freeAddresses(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return sockets.stream().map(socket -> LOOPBACK + ":" + socket.getLocalPort()).toList();
    }
}
