package io.raftlock.bench.redis;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Connections that take turns to send SET NX for a held key. One thread of its own serves them all.
 * A connection waits for its reply before it polls again, so slow nodes get fewer polls.
 */
final class Pollers implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 30_000;

    private record Poller(Socket socket, BufferedReader replies, String command) {}

    private final List<Poller> pollers = new ArrayList<>();
    private final AtomicLong answered = new AtomicLong();
    private final CompletableFuture<Void> polling;
    private volatile boolean isClosed;

    Pollers(List<Integer> ports, int count, String key, Duration interval) throws IOException {
        for (int i = 0; i < count; i++) {
            Socket socket =
                    new Socket(InetAddress.getLoopbackAddress(), ports.get(i % ports.size()));
            socket.setSoTimeout(TIMEOUT_MILLIS);
            BufferedReader replies =
                    new BufferedReader(
                            new InputStreamReader(
                                    socket.getInputStream(), StandardCharsets.US_ASCII));
            pollers.add(
                    new Poller(
                            socket, replies, encode("SET", key, "poller-" + i, "NX", "EX", "30")));
        }
        polling =
                CompletableFuture.runAsync(
                        () -> poll(interval.toNanos()),
                        task -> new Thread(task, "pollers").start());
    }

    private static String encode(String... words) {
        StringBuilder command = new StringBuilder("*" + words.length + "\r\n");
        for (String word : words) {
            command.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
        }
        return command.toString();
    }

    private void poll(long intervalNanos) {
        try {
            for (boolean isFirst = true; !isClosed; isFirst = false) {
                long beganNanos = System.nanoTime();
                for (int i = 0; i < pollers.size(); i++) {
                    LockSupport.parkNanos(
                            beganNanos + intervalNanos * i / pollers.size() - System.nanoTime());
                    Poller poller = pollers.get(i);
                    if (!isFirst) {
                        awaitNil(poller);
                    }
                    poller.socket()
                            .getOutputStream()
                            .write(poller.command().getBytes(StandardCharsets.US_ASCII));
                }
                LockSupport.parkNanos(beganNanos + intervalNanos - System.nanoTime());
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void awaitNil(Poller poller) throws IOException {
        String reply = poller.replies().readLine();
        if (!"$-1".equals(reply)) {
            throw new IllegalStateException("a poll got the reply " + reply);
        }
        answered.incrementAndGet();
    }

    /** Returns how many polls have been answered. */
    long answered() {
        return answered.get();
    }

    /** Throws if a poll has failed. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        try {
            polling.join();
        } finally {
            for (Poller poller : pollers) {
                poller.socket().close();
            }
        }
    }
}
