package io.raftlock.chaos.store;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.Event.StoreAction;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps a set for each lock, which clients read and then write under that lock. Each version of a
 * set adds one element to an earlier version, so versions form a tree. An element is lost if the
 * newest version does not descend from the one that added it. Version 1 is the empty set.
 *
 * <p>A guarded store refuses reads and writes with a token below the highest one that it has seen
 * for the lock. Reads must count too. Otherwise a holder could pause after its read, and write
 * after the next holder has read but before it writes. Then the store would accept its element and
 * lose it. With reads counted, no write with an older token can follow a read.
 *
 * <p>An unguarded store accepts all tokens, as a negative control. Owned by one thread.
 */
public final class FencedStore {
    /** The first version of every set. */
    public static final long FIRST_VERSION = 1;

    private final Map<String, Versions> byLock = new HashMap<>();
    private final boolean guarded;
    private final LongSupplier clockNanos;
    private final Consumer<Event> events;

    /**
     * @param events receives each access before the client gets its answer
     */
    public FencedStore(boolean guarded, LongSupplier clockNanos, Consumer<Event> events) {
        this.guarded = guarded;
        this.clockNanos = clockNanos;
        this.events = events;
    }

    /**
     * Handles a request.
     *
     * @throws IllegalArgumentException if a write is based on an unknown version
     */
    public StoreAnswer answer(String client, StoreRequest request) {
        Versions versions = byLock.computeIfAbsent(request.lock(), _ -> new Versions());
        long version = versions.admits(request.token(), guarded) ? versions.apply(request) : 0;
        events.accept(
                new Event.Stored(
                        clockNanos.getAsLong(),
                        client,
                        request.lock(),
                        request.action(),
                        request.token(),
                        request.element(),
                        version,
                        request.basedOn(),
                        guarded));
        return new StoreAnswer(request.id(), version);
    }

    /** Returns the elements of the newest version. */
    public Set<Long> content(String lock) {
        Versions versions = byLock.get(lock);
        return versions == null ? Set.of() : versions.newestContent();
    }

    /** Returns the elements whose writes were accepted but that the newest version lacks. */
    public Set<Long> lost(String lock) {
        Versions versions = byLock.get(lock);
        return versions == null ? Set.of() : versions.lost();
    }

    /** The set of one lock. */
    private static final class Versions {
        private final List<Version> all = new ArrayList<>(List.of(new Version(0, 0)));
        private long greatestToken;

        private record Version(long element, long basedOn) {}

        boolean admits(long token, boolean guarded) {
            boolean admitted = !guarded || token >= greatestToken;
            greatestToken = Math.max(greatestToken, token);
            return admitted;
        }

        long apply(StoreRequest request) {
            if (request.action() == StoreAction.WRITE) {
                add(new Version(request.element(), request.basedOn()));
            }
            return all.size();
        }

        private void add(Version version) {
            if (version.basedOn < FIRST_VERSION || version.basedOn > all.size()) {
                throw new IllegalArgumentException("there is no version " + version.basedOn);
            }
            all.add(version);
        }

        Set<Long> newestContent() {
            Set<Long> content = new TreeSet<>();
            for (long at = all.size(); at > FIRST_VERSION; at = version(at).basedOn) {
                content.add(version(at).element);
            }
            return content;
        }

        Set<Long> lost() {
            Set<Long> lost = new TreeSet<>();
            all.subList(1, all.size()).forEach(version -> lost.add(version.element));
            lost.removeAll(newestContent());
            return lost;
        }

        private Version version(long number) {
            return all.get(Math.toIntExact(number - 1));
        }
    }
}
