package io.raftlock.migration;

import io.raftlock.harness.host.Daemons;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Forwards connections to a Redis port on this host, and can hold back scripts. */
final class DelayingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger scripts = new AtomicInteger();
    private volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    DelayingProxy(int port) throws IOException {
        Daemons.start("proxy", () -> accept(port));
    }

    String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Holds back all scripts, and whatever follows them on their connections. */
    void hold() {
        scripts.set(0);
        gate = new CompletableFuture<>();
    }

    /** Forwards what was held back, and returns how many scripts have arrived meanwhile. */
    int release() {
        int count = scripts.get();
        gate.complete(null);
        return count;
    }

    private void accept(int port) {
        try {
            while (!listener.isClosed()) {
                Socket client = listener.accept();
                Socket node = new Socket(listener.getInetAddress(), port);
                Daemons.start("requests", () -> forward(client, node));
                Daemons.start("replies", () -> forward(node, client));
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void forward(Socket from, Socket to) {
        byte[] buffer = new byte[65_536];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            // Reading goes on meanwhile, so that a copy on the same connection is counted too.
            CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                byte[] bytes = Arrays.copyOf(buffer, length);
                if (new String(bytes, StandardCharsets.US_ASCII).contains("\nEVAL")) {
                    scripts.incrementAndGet();
                    written = CompletableFuture.allOf(written, gate);
                }
                written = written.thenRun(() -> write(to, bytes));
            }
        } catch (IOException ignored) {
            // One side has closed its connection, and now both are closed.
        }
    }

    private static void write(Socket to, byte[] bytes) {
        try {
            to.getOutputStream().write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        gate.complete(null);
        listener.close();
    }
}
