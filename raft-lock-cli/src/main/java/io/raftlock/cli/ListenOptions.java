package io.raftlock.cli;

import io.netty.util.NetUtil;
import io.raftlock.io.HostPort;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import java.util.List;

/** The options of {@code init} that say where the nodes listen. */
final class ListenOptions {
    private static final int MAX_PORT = 65_535;

    @Option(
            names = "--raft-port",
            paramLabel = "PORT",
            description = "The port for other nodes. Default: ${DEFAULT-VALUE}.")
    int raftPort = 7101;

    @Option(
            names = "--client-port",
            paramLabel = "PORT",
            description = "The port for Java clients and commands. Default: ${DEFAULT-VALUE}.")
    int clientPort = 7401;

    @Option(
            names = "--admin-port",
            paramLabel = "PORT",
            description = "The port for health and metrics. Default: ${DEFAULT-VALUE}.")
    int adminPort = 7501;

    @Option(
            names = "--api-port",
            paramLabel = "PORT",
            description = "The port for the HTTP API and the console. Default: ${DEFAULT-VALUE}.")
    int apiPort = 7601;

    @Option(
            names = "--listen",
            paramLabel = "ADDRESS",
            description =
                    "The IP address on which every node listens, or \"host\" for each node's own HOST. Default: all addresses.")
    private @Nullable String address;

    /** Throws a {@link CommandException} unless a node could listen as these options say. */
    void check(List<String> hosts) {
        List<Integer> ports = List.of(raftPort, clientPort, adminPort, apiPort);
        if (ports.stream().filter(port -> port >= 1 && port <= MAX_PORT).distinct().count()
                < ports.size()) {
            throw new CommandException(
                    "found the ports %s, expected four different ones from 1 to %d"
                            .formatted(ports, MAX_PORT));
        }
        if (address != null
                && !address.equals("host")
                && NetUtil.createByteArrayFromIpAddressString(address) == null) {
            throw new CommandException(
                    "--listen: found \"%s\", expected an IP address or \"host\""
                            .formatted(address));
        }
        if (hosts.size() > 1 && hosts.stream().anyMatch(host -> host.equals(address))) {
            throw new CommandException(
                    "--listen: only one of the machines has the address %s: use \"host\", for each node's own"
                            .formatted(address));
        }
    }

    /** Returns the address at which the node on that host listens on the port. */
    HostPort addressOf(String host, int port) {
        String wildcard = host.contains(":") ? "::" : "0.0.0.0";
        return CertificateOptions.requireHost(
                address == null ? wildcard : address.equals("host") ? host : address, port);
    }
}
