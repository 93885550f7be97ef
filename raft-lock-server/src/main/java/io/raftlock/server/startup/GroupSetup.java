package io.raftlock.server.startup;

import io.raftlock.server.config.ConfigException;
import io.raftlock.server.config.ConfigKeys;
import io.raftlock.server.config.NodeConfig;
import io.raftlock.server.lock.MemberRecord;
import io.raftlock.server.raft.Member;
import io.raftlock.server.raft.NodeStartException;
import io.raftlock.server.raft.Tuning;
import io.raftlock.server.raft.membership.Census;
import io.raftlock.server.raft.membership.GroupSettings;
import io.raftlock.server.raft.transport.TlsTransport;
import io.raftlock.server.raft.transport.TransportSecurity;
import io.raftlock.server.tls.NodeTls;

import org.jspecify.annotations.Nullable;

import java.util.List;

/** Derives the settings of the Raft group from a node's configuration. */
public final class GroupSetup {
    private GroupSetup() {}

    /**
     * Takes a census: probes which members are running, using this node's certificate.
     *
     * @throws ConfigException if the node's TLS files cannot be used
     */
    public static Census census(NodeConfig config) throws NodeStartException {
        try (NodeTls tls = tls(config)) {
            return Census.take(settings(config, tls));
        }
    }

    /** Like {@link #census(NodeConfig)}, but asks only the given members. */
    public static Census census(NodeConfig config, List<MemberRecord> members)
            throws NodeStartException {
        try (NodeTls tls = tls(config)) {
            return Census.take(settings(config, tls), members);
        }
    }

    /** Loads the node's TLS files, or returns null if TLS is not configured. */
    public static @Nullable NodeTls tls(NodeConfig config) {
        List<String> hosts = certificateHosts(config);
        return config.tls()
                .map(files -> new NodeTls(files, config.get(ConfigKeys.EXTENDED_KEY_USAGE), hosts))
                .orElse(null);
    }

    /** Returns the hosts that the node's certificate must name. */
    static List<String> certificateHosts(NodeConfig config) {
        return List.of(config.self().raft().host(), config.self().client().host());
    }

    public static GroupSettings settings(NodeConfig config, @Nullable NodeTls tls) {
        TransportSecurity security =
                tls == null
                        ? TransportSecurity.PLAIN
                        : new TlsTransport(tls.nodePort(), tls.links());
        int electionTimeoutMillis = (int) config.get(ConfigKeys.ELECTION_TIMEOUT).toMillis();
        return new GroupSettings(
                config.cluster(),
                config.nodeId(),
                config.members().stream().map(GroupSetup::member).toList(),
                new GroupSettings.Storage(config.dataDir(), config.lowDiskBytes()),
                new GroupSettings.Network(
                        config.raftAddress().host(),
                        security,
                        GroupSettings.Network.PLAIN.faults()),
                new Tuning(
                        electionTimeoutMillis,
                        /* electionDelayMillis= */ electionTimeoutMillis / 2,
                        (int) config.get(ConfigKeys.SNAPSHOT_INTERVAL).toSeconds(),
                        config.get(ConfigKeys.SNAPSHOT_MARGIN),
                        Tuning.DEFAULT.entriesInFlight(),
                        config.get(ConfigKeys.OUTSTANDING_COMMANDS)),
                config.mayBootstrap());
    }

    private static Member member(NodeConfig.Member member) {
        return new Member(
                member.id(),
                member.raft().host(),
                member.raft().port(),
                member.client().toString());
    }
}
