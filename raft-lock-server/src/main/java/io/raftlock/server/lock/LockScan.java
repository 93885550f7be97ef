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
 * Consecutive locks for one page of a list. No entry is applied during a read of the state, and
 * most of the work is fetching locks from memory. So one short read copies references, immutable
 * locks are looked at outside, and a second read gets the rest. For use by one thread.
 */
public final class LockScan {
    /** About as many fit into an answer. */
    static final int MAX_LOCKS = 512;

    private final long after;
    private final Lock[] locks = new Lock[MAX_LOCKS];
    private int count;

    /** The immutable locks, by their holders. */
    private final Map<SessionId, List<Lock>> bySession = new LinkedHashMap<>();

    private final Map<SessionId, ClientMetadata> clients = new LinkedHashMap<>();

    /** The other locks, as the second read has found them: empty if they were gone. */
    private final Map<Lock, Optional<LockSummary>> reread = new LinkedHashMap<>();

    private LockScan(long after) {
        this.after = after;
    }

    /**
     * Reads the next locks.
     *
     * @param after what the scan before has returned for the same state machine, or 0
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
     * Offers the locks that were read, the oldest first, until the page takes no more. Does not
     * touch the state.
     *
     * @return where to go on, or empty at the end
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
