package io.raftlock.server.lock;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.SessionId;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads consecutive locks for one page of a listing. Not thread-safe.
 *
 * <p>No log entry can be applied while the state is being read, and most of a scan's time goes into
 * fetching locks from memory. To keep the reads short, the scan has three steps:
 *
 * <ol>
 *   <li>A first read copies references to the locks.
 *   <li>Held mutexes without waiters, which are immutable, are examined without blocking the state
 *       machine.
 *   <li>A second read fetches the clients that hold those mutexes, and summarizes the other locks.
 * </ol>
 */
public final class LockScan {
    /** Roughly the number of locks that fit into a response. */
    static final int MAX_LOCKS = 512;

    private final long after;
    private final Lock[] locks = new Lock[MAX_LOCKS];
    private int count;

    /** The immutable locks, grouped by the session that holds them. */
    private final Map<SessionId, List<Lock>> bySession = new LinkedHashMap<>();

    private final Map<SessionId, ClientMetadata> clients = new LinkedHashMap<>();

    /** The other locks as of the second read; empty for those that no longer existed. */
    private final Map<Lock, Optional<LockSummary>> rereadSummaries = new LinkedHashMap<>();

    private LockScan(long after) {
        this.after = after;
    }

    /**
     * Reads the next locks.
     *
     * @param after the cursor from the previous scan of the same state machine, or 0
     * @param state runs the given callback while no log entry is being applied
     */
    public static LockScan read(long after, Consumer<Consumer<Inventory>> state) {
        LockScan scan = new LockScan(after);
        state.accept(inventory -> scan.count = inventory.copyAfter(after, scan.locks));
        scan.classify();
        state.accept(scan::complete);
        return scan;
    }

    private void classify() {
        for (int at = 0; at < count; at++) {
            Grant hold = locks[at].uncontendedGrant();
            if (hold == null) {
                rereadSummaries.put(locks[at], Optional.empty());
            } else {
                bySession
                        .computeIfAbsent(hold.claim().session(), any -> new ArrayList<>())
                        .add(locks[at]);
            }
        }
    }

    private void complete(Inventory inventory) {
        for (Map.Entry<SessionId, List<Lock>> holder : bySession.entrySet()) {
            ClientMetadata client = inventory.clientOf(holder.getKey());
            if (client == null) {
                holder.getValue().forEach(lock -> rereadSummaries.put(lock, Optional.empty()));
            } else {
                clients.put(holder.getKey(), client);
            }
        }
        for (Map.Entry<Lock, Optional<LockSummary>> lock : rereadSummaries.entrySet()) {
            lock.setValue(inventory.currentSummary(lock.getKey()));
        }
    }

    /**
     * Offers the scanned locks until the page is full, oldest first. Does not access the state.
     *
     * @return the next cursor, or empty at the end
     */
    public OptionalLong offer(Predicate<LockName> filter, Predicate<LockSummary> page) {
        long cursor = after;
        for (int at = 0; at < count; at++) {
            if (filter.test(locks[at].name()) && !summary(locks[at]).map(page::test).orElse(true)) {
                return OptionalLong.of(cursor);
            }
            cursor = locks[at].sequence();
        }
        return count < MAX_LOCKS ? OptionalLong.empty() : OptionalLong.of(cursor);
    }

    private Optional<LockSummary> summary(Lock lock) {
        if (rereadSummaries.containsKey(lock)) {
            return rereadSummaries.get(lock);
        }
        Grant hold = Objects.requireNonNull(lock.uncontendedGrant());
        ClientMetadata client = Objects.requireNonNull(clients.get(hold.claim().session()));
        return Optional.of(Inventory.listingRow(lock, List.of(Inventory.party(hold, client))));
    }
}
