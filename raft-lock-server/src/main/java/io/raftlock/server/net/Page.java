package io.raftlock.server.net;

import io.netty.buffer.ByteBufUtil;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.protocol.StoredSummary;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** The items of one response, limited by the requested count and by the frame size. */
final class Page<T> {
    private static final int MAX_BYTES = 54_000;

    /** An upper bound on the size of an item's numeric fields. */
    private static final int FIXED_BYTES = 64;

    private final List<T> items = new ArrayList<>();
    private final int maxItems;
    private final ToIntFunction<T> sizeEstimator;
    private int bytesLeft;

    private Page(int maxItems, int maxBytes, ToIntFunction<T> sizeEstimator) {
        this.maxItems = Math.max(1, maxItems);
        this.sizeEstimator = sizeEstimator;
        bytesLeft = maxBytes;
    }

    static Page<LockSummary> ofLocks(int maxItems) {
        return new Page<>(maxItems, MAX_BYTES, Page::size);
    }

    static Page<SessionSummary> ofSessions(int maxItems) {
        return new Page<>(maxItems, MAX_BYTES, session -> size(session.client(), session.user()));
    }

    static Page<StoredSummary> ofStored(int maxItems) {
        return new Page<>(
                maxItems,
                MAX_BYTES,
                entry ->
                        FIXED_BYTES
                                + ByteBufUtil.utf8Bytes(entry.name().value())
                                + ByteBufUtil.utf8Bytes(entry.client()));
    }

    /**
     * Truncates a lock's holders or waiters to half a page, so that both lists fit in one response.
     */
    static List<LockParty> truncate(List<LockParty> parties) {
        Page<LockParty> page =
                new Page<>(
                        parties.size(),
                        MAX_BYTES / 2,
                        party -> size(party.client(), party.metadata()));
        return parties.stream().takeWhile(page::add).toList();
    }

    /** Adds the item, or returns false if the page is full. */
    boolean add(T item) {
        bytesLeft -= sizeEstimator.applyAsInt(item);
        return bytesLeft >= 0 && items.size() < maxItems && items.add(item);
    }

    List<T> items() {
        return items;
    }

    private static int size(LockSummary lock) {
        return FIXED_BYTES
                + ByteBufUtil.utf8Bytes(lock.name().value())
                + size(lock.holders())
                + size(lock.waiters());
    }

    private static int size(List<LockParty> parties) {
        int bytes = 0;
        for (LockParty party : parties) {
            bytes += size(party.client(), party.metadata());
        }
        return bytes;
    }

    private static int size(ClientMetadata client, String text) {
        return FIXED_BYTES
                + ByteBufUtil.utf8Bytes(client.name())
                + ByteBufUtil.utf8Bytes(client.host())
                + ByteBufUtil.utf8Bytes(text);
    }
}
