package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.LinkedHashMap;

/** Quota usage by client. A client is tracked while it has a session or a {@link StoredEntry}. */
final class ClientUsage {
    private final LinkedHashMap<String, Usage> byClient = new LinkedHashMap<>();
    private final Footprint footprint;

    ClientUsage(Footprint footprint) {
        this.footprint = footprint;
    }

    /** Returns the client's usage, which is zero for an unknown client. */
    Usage of(String client) {
        Usage usage = byClient.get(client);
        return usage == null ? new Usage(client) : usage;
    }

    /** Adjusts one of the client's counts, and returns its usage. */
    Usage add(String client, Quota.Resource resource, int delta) {
        Usage usage = byClient.get(client);
        if (usage == null) {
            usage = new Usage(client);
            byClient.put(client, usage);
            footprint.addToSessions(Footprint.ofClient(client));
        }
        usage.add(resource, delta);
        if (usage.isZero()) {
            byClient.remove(client);
            footprint.addToSessions(-Footprint.ofClient(client));
        }
        return usage;
    }
}
