package io.raftlock.cli;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Leads to a port of this machine. Once it is cut, bytes vanish and neither end is told. */
final class Cable implements AutoCloseable {
    private final ServerSocket plug = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private volatile boolean isCut;

    Cable(int port) throws IOException {
        threads.submit(
                () -> {
                    while (true) {
                        Socket near = plug.accept();
                        sockets.add(near);
                        if (!isCut) {
                            Socket far = new Socket(plug.getInetAddress(), port);
                            sockets.add(far);
                            threads.submit(() -> carry(near, far));
                            threads.submit(() -> carry(far, near));
                        }
                    }
                });
    }

    private Void carry(Socket from, Socket to) throws IOException {
        to.setTcpNoDelay(true);
        byte[] bytes = new byte[4096];
        int count;
        while ((count = from.getInputStream().read(bytes)) >= 0 && !isCut) {
            to.getOutputStream().write(bytes, 0, count);
        }
        if (!isCut) {
            to.close();
        }
        return null;
    }

    String address() {
        return "127.0.0.1:" + plug.getLocalPort();
    }

    void cut() {
        isCut = true;
    }

    @Override
    public void close() throws IOException {
        plug.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        threads.shutdown();
    }
}
