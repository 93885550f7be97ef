package io.raftlock.chaos.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.security.Security;

import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Polls the health page and the metrics of one node, as a monitoring system does. */
final class HealthProbe {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration BOUND = Duration.ofSeconds(1);

    private HealthProbe() {}

    /** Runs until the process ends. */
    static void run(String node, Security security, Consumer<Event> events) {
        while (true) {
            long askedNanos = System.nanoTime();
            try {
                String page = get(node, "/health", security);
                String metrics = get(node, "/metrics", security);
                events.accept(
                        new Event.HealthSeen(
                                askedNanos,
                                node,
                                page.startsWith("HTTP/1.1 200")
                                        && !page.contains("cannot grant locks"),
                                metrics.contains("\nraftlock_can_grant 1")));
            } catch (IOException noAnswer) {
                // A node that does not answer claims nothing.
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }

    private static String get(String node, String path, Security security) throws IOException {
        try (Socket socket = security.openSocket(node, Network.ADMIN_PORT, BOUND)) {
            String request =
                    "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                            .formatted(path, node);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
