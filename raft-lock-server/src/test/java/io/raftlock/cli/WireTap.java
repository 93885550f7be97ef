package io.raftlock.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Passes connections to a port of 127.0.0.1 on to another address, and keeps what it has seen. */
public final class WireTap implements AutoCloseable {
    private final ServerSocket listening;
    private final String host;
    private final int hostPort;
    private final ByteArrayOutputStream seen = new ByteArrayOutputStream();

    WireTap(int port, String host) throws IOException {
        this(port, host, port);
    }

    public WireTap(int port, String host, int hostPort) throws IOException {
        this.hostPort = hostPort;
        this.host = host;
        listening = new ServerSocket(port, 100, InetAddress.getByName("127.0.0.1"));
        run(this::accept);
    }

    private static void run(Runnable task) {
        Thread thread = new Thread(task, "wire-tap");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket caller = listening.accept();
                run(() -> connect(caller));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void connect(Socket caller) {
        try (caller;
                Socket node = new Socket(host, hostPort)) {
            caller.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            run(() -> pass(node, caller));
            pass(caller, node);
        } catch (IOException unreachable) {
            // The caller sees that its connection is closed.
        }
    }

    /** Ends when one of them has closed its connection, and closes the other. */
    private void pass(Socket from, Socket to) {
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            byte[] buffer = new byte[16 * 1024];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                seen.write(buffer, 0, count);
                out.write(buffer, 0, count);
            }
        } catch (IOException closed) {
            // As above.
        }
    }

    public boolean hasSeen(String text) {
        return seen.toString(StandardCharsets.ISO_8859_1).contains(text);
    }

    @Override
    public void close() {
        try {
            listening.close();
        } catch (IOException ignored) {
            // Nobody needs the port any more.
        }
    }
}
