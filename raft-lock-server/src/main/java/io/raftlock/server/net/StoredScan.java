package io.raftlock.server.net;

import io.raftlock.protocol.Right;
import io.raftlock.protocol.StoredSummary;
import io.raftlock.server.lock.StoredEntry;
import io.raftlock.server.lock.User;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Fills one page of stored entries: latches, resized semaphores and reservations (holds without a
 * session). The entries are sorted by name, which lets the scan visit only the prefixes that the
 * user may inspect. The cursor therefore never reveals a name that is hidden from the user.
 */
final class StoredScan {
    private final Page<StoredSummary> page;
    private final List<StoredSummary> entries = new ArrayList<>();
    private String currentPrefix = "";
    private boolean isPastPrefix;
    private boolean isFull;

    StoredScan(int maxItems) {
        page = Page.ofStored(maxItems);
    }

    /**
     * Fills the page and returns the next cursor, or an empty string if this is the last page.
     *
     * @param readAfter passes a batch of the entries after the given name to {@link #offer}, and
     *     returns the name after which to resume, or empty if no entries remain
     */
    String run(
            User user, String prefix, String cursor, Function<String, Optional<String>> readAfter) {
        for (String candidate : visiblePrefixes(user, prefix)) {
            currentPrefix = candidate;
            isPastPrefix = false;
            String start = cursorBefore(candidate);
            Optional<String> next = Optional.of(cursor.compareTo(start) > 0 ? cursor : start);
            while (next.isPresent() && !isPastPrefix && !isFull) {
                next = readAfter.apply(next.get());
            }
        }
        return isFull ? lastName() : "";
    }

    List<StoredSummary> entries() {
        return entries;
    }

    /**
     * Adds the entry if it has the current prefix and fits on the page. Returns whether the scan
     * should continue.
     */
    boolean offer(StoredEntry entry) {
        String name = entry.name().value();
        if (!name.startsWith(currentPrefix)) {
            isPastPrefix = name.compareTo(currentPrefix) > 0;
            return !isPastPrefix;
        }
        StoredSummary summary = summary(entry);
        // The cursor is a name, so the entries of one name have to be on one page.
        isFull = !page.add(summary) && !name.equals(lastName());
        return !isFull && entries.add(summary);
    }

    private String lastName() {
        return entries.isEmpty() ? "" : entries.getLast().name().value();
    }

    /**
     * Returns the sorted, non-overlapping prefixes that the user may inspect under the given
     * prefix.
     */
    private static List<String> visiblePrefixes(User user, String prefix) {
        if (user.may(Right.Action.INSPECT, prefix)) {
            return List.of(prefix);
        }
        List<String> prefixes = new ArrayList<>();
        for (String candidate : user.rights().stream().map(Right::prefix).sorted().toList()) {
            if (candidate.startsWith(prefix)
                    && user.may(Right.Action.INSPECT, candidate)
                    && prefixes.stream().noneMatch(candidate::startsWith)) {
                prefixes.add(candidate);
            }
        }
        return Collections.unmodifiableList(prefixes);
    }

    /** Returns a string that sorts just before all names with the prefix. */
    private static String cursorBefore(String prefix) {
        int last = prefix.length() - 1;
        if (last < 0 || prefix.charAt(last) == 0) {
            return prefix;
        }
        return prefix.substring(0, last) + (char) (prefix.charAt(last) - 1) + Character.MAX_VALUE;
    }

    private static StoredSummary summary(StoredEntry entry) {
        StoredSummary.Kind kind =
                switch (entry.kind()) {
                    case LATCH -> StoredSummary.Kind.LATCH;
                    case SEMAPHORE -> StoredSummary.Kind.SEMAPHORE;
                    case RESERVATION -> StoredSummary.Kind.RESERVATION;
                };
        return new StoredSummary(
                entry.name(),
                kind,
                entry.client(),
                entry.count(),
                entry.remaining(),
                entry.deadlineMillis());
    }
}
