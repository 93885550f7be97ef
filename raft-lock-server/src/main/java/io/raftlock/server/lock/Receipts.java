package io.raftlock.server.lock;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a bounded number of {@link Receipt}s. A release must never fail for lack of room, so a full
 * table evicts the oldest receipt of the sender that has the most. Owned by the state machine.
 */
final class Receipts {
    static final int CAPACITY = 50_000;

    /** Receipts expire in the order of arrival, so a long-lived one delays those behind it. */
    static final long MAX_TTL_MILLIS = 300_000;

    /** More than one, so that the table shrinks when the load falls. */
    private static final int EXPIRIES_PER_RECEIPT = 4;

    private final Map<Long, Receipt> byId = new LinkedHashMap<>();
    private final Map<Integer, Sender> senders = new TreeMap<>();
    private final TreeSet<Sender> bySize =
            new TreeSet<>(
                    Comparator.<Sender>comparingInt(sender -> sender.receipts.size())
                            .thenComparingInt(sender -> sender.id));

    private static final class Sender {
        final int id;
        final ArrayDeque<Receipt> receipts = new ArrayDeque<>(1);

        Sender(int id) {
            this.id = id;
        }
    }

    /** Whether the receipt is kept, which it may be beyond its deadline. */
    boolean contains(long id) {
        return byId.containsKey(id);
    }

    void keep(long id, String sender, long ttlMillis, long nowMillis) {
        for (int i = 0; i < EXPIRIES_PER_RECEIPT && !byId.isEmpty(); i++) {
            Receipt oldest = byId.values().iterator().next();
            if (oldest.deadlineMillis() > nowMillis) {
                break;
            }
            removeOldest(Objects.requireNonNull(senders.get(oldest.sender())));
        }
        if (contains(id)) {
            return;
        }
        if (byId.size() >= CAPACITY) {
            removeOldest(bySize.last());
        }
        add(
                new Receipt(
                        id,
                        sender.hashCode() & Integer.MAX_VALUE,
                        nowMillis + Math.min(ttlMillis, MAX_TTL_MILLIS)));
    }

    void add(Receipt receipt) {
        Sender sender = senders.computeIfAbsent(receipt.sender(), Sender::new);
        bySize.remove(sender);
        sender.receipts.add(receipt);
        bySize.add(sender);
        byId.put(receipt.id(), receipt);
    }

    private void removeOldest(Sender sender) {
        bySize.remove(sender);
        byId.remove(sender.receipts.remove().id());
        if (sender.receipts.isEmpty()) {
            senders.remove(sender.id);
        } else {
            bySize.add(sender);
        }
    }

    List<Receipt> snapshot() {
        return List.copyOf(byId.values());
    }
}
