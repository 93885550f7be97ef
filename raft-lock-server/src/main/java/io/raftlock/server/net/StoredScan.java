package io.raftlock.server.net;

import io.raftlock.protocol.Right;
import io.raftlock.protocol.StoredSummary;
import io.raftlock.server.lock.StoredEntry;
import io.raftlock.server.lock.User;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Fills one page of latches, resized semaphores and reservations. They are sorted by name, so it
 * visits only the prefixes that the user may inspect, and its cursor reveals no other name.
 */
final class StoredScan {
    private final Page<StoredSummary> page;
    private final List<StoredSummary> entries = new ArrayList<>();
    private String range = "";
    private boolean isPastRange;
    private boolean isFull;

    StoredScan(int maxItems) {
        page = Page.ofStored(maxItems);
    }

    /**
     * Fills the page and returns the next cursor, or an empty string if this is the last page.
     *
     * @param readAfter passes a batch of the entries after the given name to {@link #offer}, and
     *     returns the name to resume after
     */
    String run(
            User user, String prefix, String cursor, Function<String, Optional<String>> readAfter) {
        for (String each : ranges(user, prefix)) {
            range = each;
            isPastRange = false;
            String start = before(each);
            Optional<String> next = Optional.of(cursor.compareTo(start) > 0 ? cursor : start);
            while (next.isPresent() && !isPastRange && !isFull) {
                next = readAfter.apply(next.get());
            }
        }
        return isFull ? lastName() : "";
    }

    List<StoredSummary> entries() {
        return entries;
    }

    /** Adds the entry if it is in range and fits. Returns whether the scan should continue. */
    boolean offer(StoredEntry entry) {
        String name = entry.name().value();
        if (!name.startsWith(range)) {
            isPastRange = name.compareTo(range) > 0;
            return !isPastRange;
        }
        StoredSummary summary = summary(entry);
        // The cursor is a name, so the entries of one name have to be on one page.
        isFull = !page.add(summary) && !name.equals(lastName());
        return !isFull && entries.add(summary);
    }

    private String lastName() {
        return entries.isEmpty() ? "" : entries.get(entries.size() - 1).name().value();
    }

    /**
     * Returns the sorted, non-overlapping prefixes that the user may inspect under the given
     * prefix.
     */
    private static List<String> ranges(User user, String prefix) {
        if (user.may(Right.Action.INSPECT, prefix)) {
            return List.of(prefix);
        }
        List<String> ranges = new ArrayList<>();
        for (String each : user.rights().stream().map(Right::prefix).sorted().toList()) {
            if (each.startsWith(prefix)
                    && user.may(Right.Action.INSPECT, each)
                    && ranges.stream().noneMatch(each::startsWith)) {
                ranges.add(each);
            }
        }
        return ranges;
    }

    /** Returns a string that sorts just before all names with the prefix. */
    private static String before(String prefix) {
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
