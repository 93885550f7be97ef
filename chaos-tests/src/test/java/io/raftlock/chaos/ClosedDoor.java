package io.raftlock.chaos;

import io.raftlock.harness.host.Daemons;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.concurrent.atomic.AtomicLong;

/** Listens on the port of a node that is down, and counts and closes all connections. */
final class ClosedDoor implements AutoCloseable {
    private static final int BACKLOG = 4_096;

    private final ServerSocket socket;
    private final AtomicLong knocks = new AtomicLong();

    private ClosedDoor(ServerSocket socket) {
        this.socket = socket;
    }

    public static ClosedDoor at(int port) throws IOException {
        ClosedDoor door =
                new ClosedDoor(new ServerSocket(port, BACKLOG, InetAddress.getLoopbackAddress()));
        Daemons.start("closed-door", door::count);
        return door;
    }

    /** Returns how many connections there were. */
    public long knocks() {
        return knocks.get();
    }

    private void count() {
        while (!socket.isClosed()) {
            try {
                socket.accept().close();
                knocks.incrementAndGet();
            } catch (SocketException closed) {
                return;
            } catch (IOException gone) {
                knocks.incrementAndGet();
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
