package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import java.util.LinkedHashMap;

/** What each client uses. A client is kept while it has a session or a stored entry. */
final class ClientUsage {
    private final LinkedHashMap<String, Usage> byClient = new LinkedHashMap<>();

    /** Returns what the client uses, which may be nothing. */
    Usage of(String client) {
        Usage usage = byClient.get(client);
        return usage == null ? new Usage(client) : usage;
    }

    /** Changes one of the client's counts, and returns all of them. */
    Usage add(String client, Quota.Resource resource, int more) {
        Usage usage = byClient.computeIfAbsent(client, Usage::new);
        usage.add(resource, more);
        if (usage.isZero()) {
            byClient.remove(client);
        }
        return usage;
    }
}
