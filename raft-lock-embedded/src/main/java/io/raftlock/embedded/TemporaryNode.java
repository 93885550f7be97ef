package io.raftlock.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Addresses and a directory for a node that lives no longer than its program. */
record TemporaryNode(String raftAddress, String clientAddress, Path directory) {
    static final String ID = "n1";

    /** Returns one on ports that are free now. */
    static TemporaryNode create() {
        // Both are open at the same time, so that they differ.
        try (ServerSocket raft = open();
                ServerSocket client = open()) {
            return new TemporaryNode(
                    address(raft), address(client), Files.createTempDirectory("raft-lock-"));
        } catch (IOException failure) {
            throw new UncheckedIOException(
                    "cannot allocate a port or directory for a temporary node", failure);
        }
    }

    private static ServerSocket open() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static String address(ServerSocket socket) {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    /** Deletes the directory and all in it. */
    void delete() {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.walk(directory)) {
            List<Path> innermostFirst = files.sorted(Comparator.reverseOrder()).toList();
            for (Path file : innermostFirst) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot delete " + directory, failure);
        }
    }
}
