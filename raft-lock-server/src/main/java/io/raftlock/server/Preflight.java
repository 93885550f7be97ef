package io.raftlock.server;

import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.HostPort;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.config.RedisConfig;
import io.raftlock.server.config.ServerConfig;
import io.raftlock.server.raft.storage.Disks;
import io.raftlock.server.tls.NodeTls;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks whether a node can start with its configuration, before anything is written. This is for
 * clear messages: the start itself checks again what may have changed since.
 */
public final class Preflight {
    private Preflight() {}

    /**
     * Checks that the addresses are free, and that the data directory and the files for TLS are
     * usable.
     *
     * @throws ConfigException naming the first key whose value cannot be used
     */
    public static void check(NodeConfig whole) {
        ServerConfig config = whole.server();
        requireFree("raft-address", config.raftAddress());
        requireFree("client-address", config.clientAddress());
        config.adminAddress().ifPresent(address -> requireFree("admin-address", address));
        config.apiAddress().ifPresent(address -> requireFree("api-address", address));
        whole.redis().address().ifPresent(address -> requireFree(RedisConfig.ADDRESS, address));
        requireUsable(config.dataDir());
        config.tls().ifPresent(tls -> NodeTls.check(tls, whole.requiresExtendedKeyUsage()));
    }

    private static void requireFree(String key, HostPort address) {
        InetSocketAddress resolved = address.resolve();
        if (resolved.isUnresolved()) {
            throw new ConfigException(
                    key,
                    "host %s does not resolve: correct the name, or check DNS"
                            .formatted(address.host()));
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(resolved);
        } catch (IOException cannotListen) {
            throw new ConfigException(
                    key,
                    ("cannot listen on %s (%s): stop the process that uses the port,"
                                    + " or set another address")
                            .formatted(address, cannotListen.getMessage()));
        }
    }

    private static void requireUsable(Path dataDir) {
        Path existing = dataDir;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw new ConfigException(
                    "data-dir", "%s is a file, expected a directory".formatted(existing));
        }
        if (Disks.isReadOnly(existing)) {
            throw new ConfigException(
                    "data-dir",
                    "%s is on a read-only file system: find out why, and mount it read-write"
                            .formatted(existing));
        }
        if (!Files.isWritable(existing)) {
            throw new ConfigException(
                    "data-dir",
                    "%s is not writable: give write access to the user that runs the node"
                            .formatted(existing));
        }
    }
}
