package io.raftlock.server.startup;

import io.raftlock.io.HostPort;
import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.engine.Engine;
import io.raftlock.server.raft.storage.DataDirectory;
import io.raftlock.server.raft.storage.DataFiles;
import io.raftlock.server.raft.storage.Disks;
import io.raftlock.server.tls.NodeTls;
import io.raftlock.server.tls.PeerCertificate;
import io.raftlock.server.wire.BindFailure;
import io.raftlock.tls.PemFile;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * Checks whether a node can start with its configuration, before anything is written. The purpose
 * is clear error messages; startup rechecks anything that may have changed since.
 */
public final class Preflight {
    private Preflight() {}

    /**
     * Checks that the addresses are free, and that the data directory and the files for TLS are
     * usable.
     *
     * @throws ConfigException naming the first key whose value cannot be used
     */
    public static void check(NodeConfig config) {
        checkResources(config, /* requiresFreePorts= */ true);
    }

    /**
     * Like {@link #check(NodeConfig)}, for a node that may be running, so its ports may be in use.
     * Also checks what startup would verify next: that the certificate names this node, that the
     * data directory belongs to this node, that RocksDB loads, and that the node is not open
     * unasked.
     */
    public static void checkForRestart(NodeConfig config) throws NodeStartException {
        checkResources(config, /* requiresFreePorts= */ false);
        for (String host : GroupSetup.certificateHosts(config)) {
            config.tls().ifPresent(tls -> NodeTls.checkHost(tls, host));
        }
        // Reading the membership file fails if the directory belongs to another node.
        Optional<String> _ =
                DataDirectory.membership(
                        config.dataDir(), config.cluster(), config.nodeId(), Function.identity());
        Engine.prepareStorage(config.dataDir());
        Exposure unusedExposure = Exposure.judge(config);
    }

    /** Returns a warning if a node that has data would begin a new cluster without it. */
    public static Optional<String> bootstrapWarning(NodeConfig config) {
        return config.mayBootstrap()
                        && !config.self().raft().isLoopback()
                        && DataDirectory.hasVoted(config.dataDir())
                ? Optional.of(
                        "\"bootstrap\" is true although the cluster has begun: remove it, or nodes that lose their data begin a new one")
                : Optional.empty();
    }

    /**
     * Returns a warning if Sentinel clients cannot verify the address that they are given. It is no
     * error, because other Redis clients are unaffected. Requires that the TLS files have passed a
     * check.
     */
    public static Optional<String> sentinelWarning(NodeConfig config) {
        return config.tls()
                .flatMap(
                        tls ->
                                config.advertisedRedisAddress()
                                        .map(HostPort::host)
                                        .filter(
                                                host ->
                                                        !PeerCertificate.isFor(
                                                                new PemFile(tls.certificate())
                                                                        .certificates()
                                                                        .get(0),
                                                                host)))
                .map(
                        host ->
                                "the certificate is not for %s, where Sentinel clients are sent: add that host to it, or set redis.advertised-address to a host that it has"
                                        .formatted(host));
    }

    private static void checkResources(NodeConfig config, boolean requiresFreePorts) {
        config.listenAddresses()
                .forEach((key, address) -> tryListening(key, address, requiresFreePorts));
        requireUsable(config.dataDir());
        config.tls()
                .ifPresent(tls -> NodeTls.check(tls, config.get(ConfigKeys.EXTENDED_KEY_USAGE)));
    }

    private static void tryListening(String key, HostPort address, boolean requiresFreePort) {
        InetSocketAddress resolved = address.resolve();
        if (resolved.isUnresolved()) {
            throw new ConfigException(
                    key,
                    "host %s does not resolve: correct the name, or check DNS"
                            .formatted(address.host()));
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(
                    requiresFreePort ? resolved : new InetSocketAddress(resolved.getAddress(), 0));
        } catch (IOException cannotListen) {
            throw new ConfigException(
                    key,
                    "cannot listen on %s (%s): %s"
                            .formatted(
                                    address,
                                    cannotListen.getMessage(),
                                    BindFailure.remedy(resolved)));
        }
    }

    private static void requireUsable(Path dataDir) {
        // The engine takes paths as strings, and U+FFFD marks bytes that could not be decoded.
        if (dataDir.toString().indexOf('\uFFFD') >= 0) {
            throw new ConfigException(
                    "data-dir",
                    "%s is not valid text in this locale: use a path in UTF-8, and a UTF-8 locale"
                            .formatted(dataDir));
        }
        if (Files.isSymbolicLink(dataDir) && Files.notExists(dataDir)) {
            throw new ConfigException(
                    "data-dir",
                    "%s is a link to a directory that does not exist: mount or create it"
                            .formatted(dataDir));
        }
        Path nearestExistingPath = Disks.nearestExisting(dataDir);
        if (!Files.isDirectory(nearestExistingPath)) {
            throw new ConfigException(
                    "data-dir",
                    "%s is a file, expected a directory".formatted(nearestExistingPath));
        }
        try {
            Disks.tryWriting(nearestExistingPath);
            Optional<Path> inaccessible = DataFiles.findInaccessible(dataDir);
            if (inaccessible.isPresent()) {
                throw new ConfigException(
                        "data-dir",
                        "user %2$s has no access to %1$s: correct its owner with \"chown -R %2$s: %3$s\", or its permissions"
                                .formatted(
                                        inaccessible.get(),
                                        System.getProperty("user.name"),
                                        dataDir));
            }
        } catch (IOException failure) {
            throw new ConfigException(
                    "data-dir", describeWriteFailure(nearestExistingPath, failure));
        }
    }

    private static String describeWriteFailure(Path directory, IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return directory + " is not writable: give write access to the user that runs the node";
        }
        if (Disks.isReadOnly(directory)) {
            return directory
                    + " is on a read-only file system: find out why, and mount it read-write (under systemd, add it to ReadWritePaths)";
        }
        return String.valueOf(DataDirectory.unusable(directory, failure).getMessage());
    }
}
