package io.raftlock.harness.host;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.IntStream;

/**
 * Free ports on 127.0.0.1. They lie below the range from which the kernel takes the ports of
 * outgoing connections, so that a node that was killed finds its own free when it comes back.
 *
 * <p>The ports of a node that is not running look free. To keep tests in other processes from
 * taking them, a process reserves ports in blocks, by binding the first port of a block for UDP
 * until it exits. The nodes of {@code raft-lock-test} ignore these reservations and take random
 * ports from 15,000 up, so the lowest free block is reserved first.
 *
 * <p>Any thread may call: the reservations are guarded by the class's monitor.
 */
public final class LoopbackPorts {
    private static final int FIRST = 11_000;
    private static final int END = 32_000;
    private static final int BLOCK_SIZE = 100;

    /** Keeps the sockets from being collected, which would close them. */
    private static final Deque<DatagramSocket> RESERVED = new ArrayDeque<>();

    private static int usedInBlock = BLOCK_SIZE;

    /** Returns a port that is free now, and that no running process has been given before. */
    public int next() {
        return IntStream.generate(LoopbackPorts::nextReserved)
                .filter(LoopbackPorts::isFree)
                .findFirst()
                .orElseThrow();
    }

    private static synchronized int nextReserved() {
        if (usedInBlock == BLOCK_SIZE) {
            RESERVED.addLast(reserveBlock());
            usedInBlock = 0;
        }
        return RESERVED.getLast().getLocalPort() + usedInBlock++;
    }

    private static DatagramSocket reserveBlock() {
        SocketException lastFailure = null;
        for (int port = FIRST; port < END; port += BLOCK_SIZE) {
            try {
                return new DatagramSocket(port, InetAddress.getLoopbackAddress());
            } catch (SocketException reserved) {
                lastFailure = reserved;
            }
        }
        throw new IllegalStateException("no free port on 127.0.0.1", lastFailure);
    }

    private static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException inUse) {
            return false;
        }
    }
}
