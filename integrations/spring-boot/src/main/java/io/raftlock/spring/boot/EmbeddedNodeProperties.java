package io.raftlock.spring.boot;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Settings of the node inside this application.
 *
 * @param nodeId Which of the members this instance is. Without it, no node is started.
 * @param cluster Name of the cluster.
 * @param dataDir This node's own data directory, which must survive restarts.
 * @param members All nodes of the cluster, the same for all instances.
 * @param options Other keys of a node's configuration file, such as "[session.min-ttl]".
 */
@ConfigurationProperties("raft-lock.embedded")
record EmbeddedNodeProperties(
        @DefaultValue("") String nodeId,
        @DefaultValue("raft-lock") String cluster,
        @DefaultValue("") String dataDir,
        @DefaultValue List<Member> members,
        @DefaultValue Map<String, String> options) {

    /**
     * A node of the cluster.
     *
     * @param id Name of the node.
     * @param raft Address for the other nodes, "host:port".
     * @param client Address for clients, "host:port".
     */
    record Member(String id, String raft, String client) {}

    /**
     * Requires what no node can do without.
     *
     * @throws
     *     org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException
     *     if it is missing
     */
    void requireComplete() {
        if (members.stream().noneMatch(member -> member.id().equals(nodeId))) {
            throw RaftLockProperties.invalid(
                    "embedded.node-id", nodeId, "raft-lock.embedded.members has no such member");
        }
        if (dataDir.isBlank()) {
            throw RaftLockProperties.invalid(
                    "embedded.data-dir",
                    dataDir,
                    "the node needs a directory that survives restarts of the application");
        }
    }

    /**
     * Passes on the options, some of which are secrets.
     *
     * @throws InvalidSecurityException if one has an unresolved placeholder
     */
    void forEachOption(BiConsumer<String, String> action) {
        options.forEach(
                (key, value) -> UnresolvedPlaceholders.reject("embedded.options." + key, value));
        options.forEach(action);
    }

    /** Returns the client addresses of all members, that of this node first. */
    String[] endpoints() {
        return members.stream()
                .sorted(Comparator.comparing(member -> !member.id().equals(nodeId)))
                .map(Member::client)
                .toArray(String[]::new);
    }
}
