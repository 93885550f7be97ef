package io.raftlock.server;

import io.raftlock.harness.host.Daemons;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** A proxy on 127.0.0.1 that records its traffic and can be cut. Thread-safe. */
public final class WireTap implements AutoCloseable {
    private static final int OPENING_BYTES = 1_024;

    private final ServerSocket listening;
    private final String host;
    private final int hostPort;
    private final ByteArrayOutputStream seen = new ByteArrayOutputStream();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean isCut;
    private final Map<Socket, StringBuilder> openings = new ConcurrentHashMap<>();
    private volatile Predicate<String> isBlocked = opening -> false;

    /** Forwards a free port to the given port of 127.0.0.1. */
    public static WireTap to(int port) throws IOException {
        return new WireTap(0, "127.0.0.1", port);
    }

    public WireTap(int port, String host) throws IOException {
        this(port, host, port);
    }

    public WireTap(int port, String host, int hostPort) throws IOException {
        this.hostPort = hostPort;
        this.host = host;
        listening = new ServerSocket(port, 100, InetAddress.getLoopbackAddress());
        Daemons.start("wire-tap", this::accept);
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket caller = listening.accept();
                sockets.add(caller);
                if (!isCut) {
                    Daemons.start("wire-tap", () -> connect(caller));
                }
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket caller) {
        try {
            Socket node = new Socket(host, hostPort);
            sockets.add(node);
            caller.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            Daemons.start("wire-tap", () -> pass(node, caller));
            pass(caller, node);
        } catch (IOException unreachable) {
            hangUp(caller);
        }
    }

    private void pass(Socket from, Socket to) {
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[16 * 1024];
            for (int count = in.read(buffer); count >= 0 && !isCut; count = in.read(buffer)) {
                seen.write(buffer, 0, count);
                StringBuilder opening = openings.computeIfAbsent(from, same -> new StringBuilder());
                opening.append(
                        new String(
                                buffer,
                                0,
                                Math.min(count, OPENING_BYTES - opening.length()),
                                StandardCharsets.ISO_8859_1));
                if (!isBlocked.test(opening.toString())) {
                    out.write(buffer, 0, count);
                }
            }
        } catch (IOException closed) {
            // A reset ends the connection like a regular close.
        }
        hangUp(from);
        hangUp(to);
    }

    private void hangUp(Socket socket) {
        if (!isCut) {
            closeQuietly(socket);
        }
    }

    public String address() {
        return "127.0.0.1:" + listening.getLocalPort();
    }

    /** Drops all traffic from now on, without telling either end. */
    public void cut() {
        isCut = true;
    }

    /** Drops what a connection sends while its first bytes match, without telling either end. */
    public void block(Predicate<String> opening) {
        isBlocked = opening;
    }

    public boolean hasSeen(String text) {
        return seen.toString(StandardCharsets.ISO_8859_1).contains(text);
    }

    @Override
    public void close() {
        closeQuietly(listening);
        sockets.forEach(WireTap::closeQuietly);
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException ignored) {
            // The socket is released all the same.
        }
    }
}
