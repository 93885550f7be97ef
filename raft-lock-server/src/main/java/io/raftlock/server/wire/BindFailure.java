package io.raftlock.server.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;

/**
 * Explains why a node cannot listen on an address. Java throws the same exception for a port that
 * is in use and for an address that the machine does not have, with a text in the system's
 * language.
 */
public final class BindFailure {
    private BindFailure() {}

    /** Returns what an operator can do about the failure to listen on this address. */
    public static String remedy(InetSocketAddress address) {
        return isAssigned(address)
                ? "stop the process that uses the port, or set another address"
                : "this machine does not have that address, so wait for its network to come up, or"
                        + " set one that it has";
    }

    /** Whether this machine has the host's address, and so can listen on some port of it. */
    public static boolean isAssigned(InetSocketAddress address) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address.getAddress(), 0));
            return true;
        } catch (IOException unassigned) {
            return false;
        }
    }
}
