package io.raftlock.server.redis;

import java.util.List;

/** How the port describes itself to clients. */
final class ServerInfo {
    /**
     * The Redis version reported to clients: the first in which both SET and DELEX support the IFEQ
     * option. Libraries choose commands based on the reported version.
     */
    private static final String REDIS_VERSION = "8.4.0";

    static final String INFO =
            String.join(
                    "\r\n",
                    "# Server",
                    "redis_version:" + REDIS_VERSION,
                    "server_name:raft-lock",
                    "redis_mode:standalone",
                    "",
                    "# Persistence",
                    "loading:0",
                    "",
                    "# Replication",
                    "role:master",
                    "connected_slaves:0",
                    "",
                    "# Cluster",
                    "cluster_enabled:0",
                    "");

    /** A master with a replication offset of 0 and no replicas. */
    static final Reply ROLE =
            new Reply.Array(
                    List.of(
                            new Reply.Bulk("master"),
                            new Reply.Int(0),
                            new Reply.Array(List.of())));

    private ServerInfo() {}

    static Reply hello(int respVersion, long id) {
        return new Reply.Pairs(
                List.of(
                        new Reply.Bulk("server"), new Reply.Bulk("redis"),
                        new Reply.Bulk("version"), new Reply.Bulk(REDIS_VERSION),
                        new Reply.Bulk("proto"), new Reply.Int(respVersion),
                        new Reply.Bulk("id"), new Reply.Int(id),
                        new Reply.Bulk("mode"), new Reply.Bulk("standalone"),
                        new Reply.Bulk("role"), new Reply.Bulk("master"),
                        new Reply.Bulk("modules"), new Reply.Array(List.of())));
    }
}
