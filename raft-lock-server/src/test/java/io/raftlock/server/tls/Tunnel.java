package io.raftlock.server.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** Forwards a local port to another, from a second loopback address. For use by any thread. */
final class Tunnel implements AutoCloseable {
    static final String SOURCE = "127.0.0.2";

    private final ServerSocket entrance;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final AtomicLong bytes = new AtomicLong();

    Tunnel(int port, int targetPort) throws IOException {
        entrance = new ServerSocket(port, 50, InetAddress.getAllByName(RawCaller.HOST)[0]);
        inBackground(() -> accept(targetPort));
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread thread =
                new Thread(
                        () -> {
                            try {
                                work.run();
                            } catch (IOException closed) {
                                // The tunnel or one of its ends has been closed.
                            }
                        },
                        "tunnel");
        thread.setDaemon(true);
        thread.start();
    }

    private void accept(int targetPort) throws IOException {
        while (!entrance.isClosed()) {
            Socket near = entrance.accept();
            inBackground(() -> forward(near, targetPort));
        }
    }

    private void forward(Socket near, int targetPort) throws IOException {
        sockets.add(near);
        try (near;
                Socket far =
                        new Socket(
                                entrance.getInetAddress(),
                                targetPort,
                                InetAddress.getByName(SOURCE),
                                0)) {
            inBackground(() -> copy(far, near));
            copy(near, far);
        }
    }

    private void copy(Socket from, Socket to) throws IOException {
        try (to) {
            to.setTcpNoDelay(true);
            byte[] buffer = new byte[8_192];
            for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                bytes.addAndGet(count);
                to.getOutputStream().write(buffer, 0, count);
            }
        }
    }

    String address() {
        return RawCaller.HOST + ":" + entrance.getLocalPort();
    }

    /** Returns how many bytes have passed in either direction. */
    long bytes() {
        return bytes.get();
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
