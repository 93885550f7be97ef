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
 * Reads consecutive locks for one page of a listing. A read of the state keeps entries from being
 * applied, and most of the work is fetching locks from memory. A first short read therefore only
 * copies references, immutable locks are examined outside it, and a second read gets the rest. Not
 * thread-safe.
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
    private final Map<Lock, Optional<LockSummary>> reread = new LinkedHashMap<>();

    private LockScan(long after) {
        this.after = after;
    }

    /**
     * Reads the next locks.
     *
     * @param after the cursor from the previous scan of the same state machine, or 0
     * @param state runs a reader while no entry is applied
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
                reread.put(locks[at], Optional.empty());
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
                holder.getValue().forEach(lock -> reread.put(lock, Optional.empty()));
            } else {
                clients.put(holder.getKey(), client);
            }
        }
        for (Map.Entry<Lock, Optional<LockSummary>> lock : reread.entrySet()) {
            lock.setValue(inventory.current(lock.getKey()));
        }
    }

    /**
     * Offers the scanned locks until the page is full, oldest first. Does not access the state.
     *
     * @return the next cursor, or empty at the end
     */
    public OptionalLong offer(Predicate<LockName> isWanted, Predicate<LockSummary> page) {
        long last = after;
        for (int at = 0; at < count; at++) {
            if (isWanted.test(locks[at].name())
                    && !summary(locks[at]).map(page::test).orElse(true)) {
                return OptionalLong.of(last);
            }
            last = locks[at].sequence();
        }
        return count < MAX_LOCKS ? OptionalLong.empty() : OptionalLong.of(last);
    }

    private Optional<LockSummary> summary(Lock lock) {
        if (reread.containsKey(lock)) {
            return reread.get(lock);
        }
        Grant hold = Objects.requireNonNull(lock.uncontendedGrant());
        ClientMetadata client = Objects.requireNonNull(clients.get(hold.claim().session()));
        return Optional.of(Inventory.row(lock, List.of(Inventory.party(hold, client))));
    }
}
