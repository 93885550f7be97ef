package io.raftlock.server.lock;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Indexes all {@link StoredEntry stored entries} by name and deadline, counts them, and charges
 * them to the quotas of their clients and name prefixes. The index is derived from the tables that
 * own the entries.
 */
final class StoredIndex {
    private static final Comparator<StoredEntry> BY_NAME =
            Comparator.comparing(StoredEntry::name).thenComparing(StoredEntry::kind);

    /** A name has at most one entry of each kind. */
    private final TreeMap<String, List<StoredEntry>> byName = new TreeMap<>();

    /** The entries that have a deadline, except reservations, which expire like other holds. */
    private final TreeSet<StoredEntry> byDeadline =
            new TreeSet<>(
                    Comparator.comparingLong(StoredEntry::deadlineMillis).thenComparing(BY_NAME));

    private final EnumMap<StoredEntry.Kind, Integer> counts = new EnumMap<>(StoredEntry.Kind.class);
    private final ClientUsage clients;
    private final PrefixUsage prefixes;
    private final Footprint footprint;

    StoredIndex(ClientUsage clients, PrefixUsage prefixes, Footprint footprint) {
        this.clients = clients;
        this.prefixes = prefixes;
        this.footprint = footprint;
    }

    void add(StoredEntry entry) {
        byName.merge(
                entry.name().value(),
                List.of(entry),
                (others, added) ->
                        Stream.concat(others.stream(), added.stream()).sorted(BY_NAME).toList());
        if (entry.deadlineMillis() != 0 && entry.kind() != StoredEntry.Kind.RESERVATION) {
            byDeadline.add(entry);
        }
        updateCounts(entry, 1);
    }

    void remove(StoredEntry entry) {
        byName.computeIfPresent(
                entry.name().value(),
                (name, entries) ->
                        entries.size() == 1
                                ? null
                                : entries.stream().filter(each -> !each.equals(entry)).toList());
        byDeadline.remove(entry);
        updateCounts(entry, -1);
    }

    private void updateCounts(StoredEntry entry, int delta) {
        counts.merge(entry.kind(), delta, Integer::sum);
        footprint.addToStored(delta * Footprint.ofStored(entry));
        if (!entry.client().isEmpty()) {
            clients.add(entry.client(), entry.kind().resource(), delta);
        }
        // A reservation's lock already counts against the prefix quotas.
        if (entry.kind() != StoredEntry.Kind.RESERVATION) {
            prefixes.add(entry.name(), entry.kind().resource(), delta);
        }
    }

    int count(StoredEntry.Kind kind) {
        return counts.getOrDefault(kind, 0);
    }

    /** Returns the entries whose names sort after the given name, grouped and ordered by name. */
    Collection<List<StoredEntry>> after(String name) {
        return byName.tailMap(name, false).values();
    }

    /** Adds the latches and semaphores under a prefix to that prefix's usage. */
    void countUnder(Usage prefix) {
        for (Map.Entry<String, List<StoredEntry>> group :
                byName.tailMap(prefix.name(), true).entrySet()) {
            if (!group.getKey().startsWith(prefix.name())) {
                return;
            }
            for (StoredEntry entry : group.getValue()) {
                if (entry.kind() != StoredEntry.Kind.RESERVATION) {
                    prefix.add(entry.kind().resource(), 1);
                }
            }
        }
    }

    boolean hasDeadlines() {
        return !byDeadline.isEmpty();
    }

    /** Returns the latch or semaphore whose lifetime ended first, or null if none has ended. */
    @Nullable StoredEntry firstExpired(long clockMillis) {
        return hasDeadlines() && byDeadline.first().deadlineMillis() <= clockMillis
                ? byDeadline.first()
                : null;
    }
}
