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

/** The items of one answer: as many as are wanted and fit into its frame. */
final class Page<T> {
    private static final int MAX_BYTES = 54_000;

    /** More than the numbers of any item take. */
    private static final int FIXED_BYTES = 64;

    private final List<T> items = new ArrayList<>();
    private final int most;
    private final ToIntFunction<T> size;
    private int bytesLeft;

    private Page(int most, int bytes, ToIntFunction<T> size) {
        this.most = Math.max(1, most);
        this.size = size;
        bytesLeft = bytes;
    }

    static Page<LockSummary> ofLocks(int most) {
        return new Page<>(most, MAX_BYTES, Page::size);
    }

    static Page<SessionSummary> ofSessions(int most) {
        return new Page<>(most, MAX_BYTES, session -> size(session.client(), session.user()));
    }

    static Page<StoredSummary> ofStored(int most) {
        return new Page<>(
                most,
                MAX_BYTES,
                entry ->
                        FIXED_BYTES
                                + ByteBufUtil.utf8Bytes(entry.name().value())
                                + ByteBufUtil.utf8Bytes(entry.client()));
    }

    /** Returns the first of a lock's holders or waiters. Both fit into one answer. */
    static List<LockParty> thatFit(List<LockParty> parties) {
        Page<LockParty> page =
                new Page<>(
                        parties.size(),
                        MAX_BYTES / 2,
                        party -> size(party.client(), party.metadata()));
        return parties.stream().takeWhile(page::add).toList();
    }

    /** Adds the item, or returns false if the page is full. */
    boolean add(T item) {
        bytesLeft -= size.applyAsInt(item);
        return bytesLeft >= 0 && items.size() < most && items.add(item);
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
