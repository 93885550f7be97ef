package io.raftlock.server.config;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The keys of a configuration file and their text, unchecked. {@link ConfigValues} converts them.
 */
record ConfigFile(
        @Nullable String nodeId,
        @Nullable String cluster,
        @Nullable String dataDir,
        @Nullable String raftAddress,
        @Nullable String clientAddress,
        @Nullable String adminAddress,
        @Nullable String apiAddress,
        @Nullable List<@Nullable String> apiHosts,
        @Nullable String redisAddress,
        @Nullable RedisEntry redis,
        @Nullable String adminSecret,
        @Nullable List<@Nullable MemberEntry> members,
        @Nullable SessionEntry session,
        @Nullable LimitsEntry limits,
        @Nullable SnapshotEntry snapshot,
        @Nullable HistoryEntry history,
        @Nullable TlsEntry tls,
        @Nullable String insecure,
        @Nullable String bootstrap,
        @Nullable String holdFormat,
        @Nullable String logLevel) {

    record MemberEntry(@Nullable String id, @Nullable String raft, @Nullable String client) {}

    record RedisEntry(
            @Nullable String maxTtl,
            @Nullable String allowNoExpiry,
            @Nullable String databases,
            @Nullable String advertisedAddress) {}

    record SessionEntry(@Nullable String minTtl, @Nullable String maxTtl) {}

    record LimitsEntry(
            @Nullable String connections,
            @Nullable String outstandingCommands,
            @Nullable String lowDiskMib,
            @Nullable String stateMib) {}

    record TlsEntry(
            @Nullable String certificate,
            @Nullable String key,
            @Nullable String authority,
            @Nullable String mode,
            @Nullable String requireExtendedKeyUsage) {}

    record HistoryEntry(@Nullable String retention, @Nullable String sizeMib) {}

    record SnapshotEntry(@Nullable String interval, @Nullable String margin) {}
}
