package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.LinkedHashMap;

/** What each client uses. A client is kept while it has a session or a stored entry. */
final class ClientUsage {
    private final LinkedHashMap<String, Usage> byClient = new LinkedHashMap<>();
    private final Footprint footprint;

    ClientUsage(Footprint footprint) {
        this.footprint = footprint;
    }

    /** Returns what the client uses, which may be nothing. */
    Usage of(String client) {
        Usage usage = byClient.get(client);
        return usage == null ? new Usage(client) : usage;
    }

    /** Changes one of the client's counts, and returns all of them. */
    Usage add(String client, Quota.Resource resource, int more) {
        Usage usage = byClient.get(client);
        if (usage == null) {
            usage = new Usage(client);
            byClient.put(client, usage);
            footprint.add(Footprint.ofClient(client));
        }
        usage.add(resource, more);
        if (usage.isZero()) {
            byClient.remove(client);
            footprint.add(-Footprint.ofClient(client));
        }
        return usage;
    }
}
