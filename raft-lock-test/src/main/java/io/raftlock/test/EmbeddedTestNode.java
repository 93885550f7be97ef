package io.raftlock.test;

import io.raftlock.embedded.EmbeddedNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** A real node, with its log in a temporary directory. */
final class EmbeddedTestNode implements TestNode {
    private static final String ID = "test";

    /**
     * Below the ports that the kernel gives to outgoing connections, so that the node finds its own
     * free when it comes back.
     */
    private static final int FIRST_PORT = 15_000;

    private static final int AFTER_LAST_PORT = 32_000;
    private static final int TRIES = 1_000;

    private final Path directory;
    private final String raftAddress;
    private final String clientAddress;

    /** For clusters that live as long as the program, like those of a Spring context. */
    private final Thread atExit = new Thread(this::end, "raft-lock-test-exit");

    private EmbeddedNode node;

    EmbeddedTestNode() {
        try (ServerSocket raft = openFree();
                ServerSocket client = openFree()) {
            raftAddress = "127.0.0.1:" + raft.getLocalPort();
            clientAddress = "127.0.0.1:" + client.getLocalPort();
            directory = Files.createTempDirectory("raft-lock-test-");
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot allocate a port or directory for a test node", failure);
        }
        node = start();
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    private static ServerSocket openFree() throws IOException {
        IOException last = new IOException("no port tried");
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST_PORT, AFTER_LAST_PORT);
            try {
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException inUse) {
                last = inUse;
            }
        }
        throw last;
    }

    private EmbeddedNode start() {
        return EmbeddedNode.builder()
                .temporary()
                .nodeId(ID)
                .member(ID, raftAddress, clientAddress)
                .dataDirectory(directory)
                .start();
    }

    @Override
    public String address() {
        return clientAddress;
    }

    @Override
    public void stop() {
        node.close();
    }

    @Override
    public void restart() {
        node.close();
        node = start();
    }

    /** A temporary node does that when it starts. */
    @Override
    public void raiseTokens() {
        restart();
    }

    @Override
    public void close() {
        end();
        try {
            Runtime.getRuntime().removeShutdownHook(atExit);
        } catch (IllegalStateException exiting) {
            // It finds nothing left to do.
        }
    }

    private synchronized void end() {
        node.close();
        if (Files.exists(directory)) {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> innermostFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : innermostFirst) {
                Files.delete(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot delete " + directory, failure);
        }
    }
}
