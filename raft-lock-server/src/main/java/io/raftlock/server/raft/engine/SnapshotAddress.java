package io.raftlock.server.raft.engine;

import com.alipay.sofa.jraft.util.Endpoint;

/**
 * Escapes the address of a snapshot's source node. The engine splits addresses at colons, so the
 * colons in an IPv6 address are replaced with underscores.
 */
public final class SnapshotAddress {
    private SnapshotAddress() {}

    /** Returns the URI of the snapshot in a form that the engine can parse. */
    static String escape(String uri) {
        int begin = uri.indexOf('[');
        int end = uri.indexOf(']');
        return begin < 0 || end < begin
                ? uri
                : uri.substring(0, begin)
                        + uri.substring(begin, end).replace(':', '_')
                        + uri.substring(end);
    }

    /**
     * Returns the real address, by restoring the colons in an escaped address that the engine has
     * parsed.
     */
    public static Endpoint real(Endpoint escapedAddress) {
        String host = escapedAddress.getIp();
        return host.startsWith("[") && host.indexOf('_') > 0
                ? new Endpoint(host.replace('_', ':'), escapedAddress.getPort())
                : escapedAddress;
    }
}
