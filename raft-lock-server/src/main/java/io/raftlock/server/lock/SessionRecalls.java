package io.raftlock.server.lock;

import io.raftlock.protocol.InternalLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The recalls of one session's holds. They are replicated, so that any leader can repeat them. */
final class SessionRecalls {
    /** The maximum number of open recalls, and of enforced ones, in a keep-alive response. */
    static final int MAX_PER_KEEP_ALIVE = InternalLimits.FORCED_RELEASES_KEPT;

    private final TreeMap<Long, Recall> open = new TreeMap<>();

    /** The most recently enforced recalls, oldest first. */
    private final List<Recall> enforced = new ArrayList<>();

    private Footprint footprint = new Footprint();

    /** Returns the recall of a current hold, or null. */
    @Nullable Recall of(long number) {
        return open.isEmpty() ? null : open.get(number);
    }

    /** Returns the hold's recall if it is a forced release, or else null. */
    @Nullable Recall forced(long number) {
        Recall recall = of(number);
        return recall != null && recall.isForced() ? recall : null;
    }

    void put(Recall recall) {
        if (!recall.isEnforced()) {
            footprint.add(open.put(recall.number(), recall) == null ? Footprint.RECALL_BYTES : 0);
            return;
        }
        enforced.add(recall);
        if (enforced.size() > MAX_PER_KEEP_ALIVE) {
            enforced.remove(0);
        } else {
            footprint.add(Footprint.RECALL_BYTES);
        }
    }

    void holdEnded(long number) {
        if (!open.isEmpty() && open.remove(number) != null) {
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
        footprint.add(-(long) (open.size() + enforced.size()) * Footprint.RECALL_BYTES);
        open.clear();
        enforced.clear();
    }

    /**
     * Returns the recalls to repeat in a keep-alive response.
     *
     * @param turn any number; selects the page of open recalls if there are several
     */
    List<Recall> toTell(long turn, long pageSize) {
        if (open.isEmpty() && enforced.isEmpty()) {
            return List.of();
        }
        long page = Math.floorMod(turn, Math.max(1, (open.size() + pageSize - 1) / pageSize));
        return Stream.concat(
                        open.values().stream().skip(page * pageSize).limit(pageSize),
                        enforced.stream())
                .toList();
    }

    List<Recall> copy() {
        if (open.isEmpty()) {
            return List.copyOf(enforced);
        }
        return Stream.concat(open.values().stream(), enforced.stream()).toList();
    }
}
