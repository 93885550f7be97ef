package io.raftlock.server.lock;

import io.raftlock.protocol.InternalLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The {@linkplain Recall recalls} (demands to give up a hold) of one session. They are replicated,
 * so that any leader can resend them.
 */
final class SessionRecalls {
    /**
     * The maximum number of pending recalls in a keep-alive response. The same limit applies
     * separately to the {@linkplain Recall#isEnforced enforced} recalls that a session retains.
     */
    static final int MAX_PER_KEEP_ALIVE = InternalLimits.FORCED_RELEASES_KEPT;

    /** The recalls of holds that have not ended yet, by request number. */
    private final TreeMap<Long, Recall> pendingRecalls = new TreeMap<>();

    /** The most recent recalls whose holds the cluster has ended by force, oldest first. */
    private final List<Recall> enforcedRecalls = new ArrayList<>();

    private Footprint footprint = new Footprint();

    /** Returns the recall of a current hold, or null. */
    @Nullable Recall of(long number) {
        return pendingRecalls.isEmpty() ? null : pendingRecalls.get(number);
    }

    /** Returns the hold's recall if it is a forced release, or else null. */
    @Nullable Recall forcedRecall(long number) {
        Recall recall = of(number);
        return recall != null && recall.isForced() ? recall : null;
    }

    boolean hasPending() {
        return !pendingRecalls.isEmpty();
    }

    void put(Recall recall) {
        if (!recall.isEnforced()) {
            footprint.add(
                    pendingRecalls.put(recall.number(), recall) == null
                            ? Footprint.RECALL_BYTES
                            : 0);
            return;
        }
        enforcedRecalls.add(recall);
        if (enforcedRecalls.size() > MAX_PER_KEEP_ALIVE) {
            enforcedRecalls.remove(0);
        } else {
            footprint.add(Footprint.RECALL_BYTES);
        }
    }

    void holdEnded(long number) {
        if (!pendingRecalls.isEmpty() && pendingRecalls.remove(number) != null) {
            footprint.add(-Footprint.RECALL_BYTES);
        }
    }

    /** Charges current and future recalls to the given footprint. */
    void chargeTo(Footprint total) {
        total.add(footprint.bytes());
        footprint = total;
    }

    /** Drops all recalls, when the session ends. */
    void clear() {
        footprint.add(
                -(long) (pendingRecalls.size() + enforcedRecalls.size()) * Footprint.RECALL_BYTES);
        pendingRecalls.clear();
        enforcedRecalls.clear();
    }

    /**
     * Returns the recalls to tell the client about in a keep-alive response.
     *
     * @param pageSelector selects the page, modulo the number of pages, if the pending recalls do
     *     not fit into one response
     */
    List<Recall> forKeepAlive(long pageSelector, long pageSize) {
        if (pendingRecalls.isEmpty() && enforcedRecalls.isEmpty()) {
            return List.of();
        }
        long page =
                Math.floorMod(
                        pageSelector,
                        Math.max(1, (pendingRecalls.size() + pageSize - 1) / pageSize));
        return Stream.concat(
                        pendingRecalls.values().stream().skip(page * pageSize).limit(pageSize),
                        enforcedRecalls.stream())
                .toList();
    }

    List<Recall> copy() {
        if (pendingRecalls.isEmpty()) {
            return List.copyOf(enforcedRecalls);
        }
        return Stream.concat(pendingRecalls.values().stream(), enforcedRecalls.stream()).toList();
    }
}
