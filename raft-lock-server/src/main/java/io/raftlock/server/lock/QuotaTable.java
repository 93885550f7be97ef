package io.raftlock.server.lock;

import io.raftlock.protocol.Quota;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The quotas. Immutable, so that any thread may read the table. */
public final class QuotaTable {
    public static final QuotaTable EMPTY = new QuotaTable(List.of());

    private record Key(Quota.Scope scope, String name, Quota.Resource resource) {
        static final Comparator<Key> ORDER =
                Comparator.comparing(Key::scope)
                        .thenComparing(Key::name)
                        .thenComparing(Key::resource);
    }

    private final TreeMap<Key, Quota> quotas = new TreeMap<>(Key.ORDER);

    /** Creates a table in which later quotas replace earlier ones with the same key. */
    QuotaTable(List<Quota> changes) {
        changes.forEach(
                quota -> quotas.put(new Key(quota.scope(), quota.name(), quota.resource()), quota));
        quotas.values().removeIf(quota -> quota.most() == Quota.UNLIMITED);
    }

    QuotaTable with(Quota quota) {
        return new QuotaTable(Stream.concat(quotas.values().stream(), Stream.of(quota)).toList());
    }

    public boolean isEmpty() {
        return quotas.isEmpty();
    }

    /** Returns all quotas in order. */
    public List<Quota> all() {
        return List.copyOf(quotas.values());
    }

    /**
     * Returns a refusal message if {@code amount} exceeds the quota of the client or prefix, or
     * else null.
     */
    public @Nullable String objectionTo(
            Quota.Scope scope, String name, Quota.Resource resource, int amount) {
        boolean isClient = scope == Quota.Scope.CLIENT;
        Quota quota = quotas.get(new Key(scope, name, resource));
        if (quota == null && isClient) {
            // The empty name stands for the default quota of all clients.
            quota = quotas.get(new Key(scope, "", resource));
        }
        if (quota == null || amount <= quota.most()) {
            return null;
        }
        // No formatter: the text is replicated, and must not depend on the node's locale.
        return (isClient ? "the client \"" : "the prefix \"")
                + DeadlockText.abbreviate(name)
                + "\" has reached its quota of "
                + resource.name().toLowerCase(Locale.ROOT)
                + ", which is "
                + quota.most()
                + ": use fewer, or raise it with \"raft-lock quotas set\"";
    }
}
