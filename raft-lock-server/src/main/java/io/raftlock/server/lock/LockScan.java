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

    private final long startCursor;
    private final Lock[] locks = new Lock[MAX_LOCKS];
    private int count;

    /** The immutable locks, grouped by the session that holds them. */
    private final Map<SessionId, List<Lock>> bySession = new LinkedHashMap<>();

    private final Map<SessionId, ClientMetadata> clients = new LinkedHashMap<>();

    /**
     * The summaries made in the second read, for the locks that are mutable or whose holder has no
     * {@linkplain Inventory#clientOf ordinary} session. A summary is empty if its lock no longer
     * existed.
     */
    private final Map<Lock, Optional<LockSummary>> rereadSummaries = new LinkedHashMap<>();

    private LockScan(long startCursor) {
        this.startCursor = startCursor;
    }

    /**
     * Reads the next locks.
     *
     * @param startCursor the cursor from the previous scan of the same state machine, or 0
     * @param stateReader runs the given callback while no log entry is being applied
     */
    public static LockScan read(long startCursor, Consumer<Consumer<Inventory>> stateReader) {
        LockScan scan = new LockScan(startCursor);
        stateReader.accept(inventory -> scan.count = inventory.copyAfter(startCursor, scan.locks));
        scan.classify();
        stateReader.accept(scan::secondRead);
        return scan;
    }

    private void classify() {
        for (int index = 0; index < count; index++) {
            Grant hold = locks[index].uncontendedGrant();
            if (hold == null) {
                rereadSummaries.put(locks[index], Optional.empty());
            } else {
                bySession
                        .computeIfAbsent(hold.claim().session(), any -> new ArrayList<>())
                        .add(locks[index]);
            }
        }
    }

    private void secondRead(Inventory inventory) {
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
     * @param filter selects the locks to offer
     * @param addToPage adds a lock to the page, or returns false if the page is full
     * @return the next cursor, or empty at the end
     */
    public OptionalLong offer(Predicate<LockName> filter, Predicate<LockSummary> addToPage) {
        long cursor = startCursor;
        for (int index = 0; index < count; index++) {
            if (filter.test(locks[index].name())
                    && !summary(locks[index]).map(addToPage::test).orElse(true)) {
                return OptionalLong.of(cursor);
            }
            cursor = locks[index].sequence();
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
