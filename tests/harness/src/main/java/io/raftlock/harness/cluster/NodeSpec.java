package io.raftlock.harness.cluster;

import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.MemberAddresses;

import java.nio.file.Path;

/**
 * What is fixed about one node of a cluster.
 *
 * @param host of all its addresses: 127.0.0.1, or a name for it
 */
public record NodeSpec(
        String id, String host, int raftPort, int clientPort, int adminPort, Path folder) {
    static final String HOST = "127.0.0.1";

    /** Lays out a node on free ports. */
    public static NodeSpec on(LoopbackPorts ports, String id, Path folder) {
        return on(HOST, ports, id, folder);
    }

    static NodeSpec on(String host, LoopbackPorts ports, String id, Path folder) {
        return new NodeSpec(id, host, ports.next(), ports.next(), ports.next(), folder);
    }

    /** Returns the address for clients. */
    public String clientAddress() {
        return host + ":" + clientPort;
    }

    /** Returns the address for the other members. */
    public String raftAddress() {
        return host + ":" + raftPort;
    }

    /** Returns the addresses under which the cluster knows the node as a member. */
    public MemberAddresses asMember() {
        return new MemberAddresses(id, raftAddress(), clientAddress());
    }

    /** Returns the address that serves metrics. */
    public String adminAddress() {
        return host + ":" + adminPort;
    }

    /** Returns the folder that the node keeps its state in. */
    public Path dataDir() {
        return folder.resolve("data");
    }

    /** Returns the configuration file. */
    public Path configFile() {
        return folder.resolve("node.yaml");
    }

    /** Returns the file that the node's output goes to, over all its starts. */
    public Path logFile() {
        return folder.resolve("node.log");
    }
}
