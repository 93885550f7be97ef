package io.raftlock.protocol;

import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Encodes and decodes {@linkplain OptionalFields optional field} 4, which has a bit for each item
 * of a response. It marks the {@linkplain Response.MarkedUsers users} that need their secret, the
 * sessions that are ending, and the holders that are being released.
 */
final class MarksCodec {

    static final int FIELD_NUMBER = 4;

    private final BitSet marks;

    /** The number of items that have been written or read. */
    private int count;

    private MarksCodec(BitSet marks) {
        this.marks = marks;
    }

    /** Appends the field if the response needs it. */
    static void writeField(ByteBuf out, Response response) {
        switch (response.kind()) {
            case USERS, SESSIONS, LOCK_HELD, LOCK_DETAILS, LOCKS, WAITS -> {
                MarksCodec codec = new MarksCodec(new BitSet());
                codec.write(response);
                if (!codec.marks.isEmpty()) {
                    OptionalFields.write(out, FIELD_NUMBER, codec.marks.toByteArray());
                }
            }
            default -> {}
        }
    }

    private void write(Response response) {
        switch (response) {
            case Response.MarkedUsers marked ->
                    write(marked.page().users(), user -> marked.secretOnly().contains(user.name()));
            case Response.Sessions page -> write(page.sessions(), SessionSummary::isEnding);
            case Response.LockHeld held -> marks.set(0, held.isBeingReleased());
            case Response.LockDetails lock -> write(lock.holders(), LockParty::isBeingReleased);
            case Response.Locks page -> writeLocks(page.locks());
            case Response.Waits waits -> writeLocks(waits.locks());
            default -> {}
        }
    }

    private void writeLocks(List<LockSummary> locks) {
        locks.forEach(lock -> write(lock.holders(), LockParty::isBeingReleased));
    }

    private <T> void write(List<T> items, Predicate<T> isMarked) {
        items.forEach(item -> marks.set(count++, isMarked.test(item)));
    }

    /** Returns the response with the field merged in. */
    static Response readField(ByteBuf in, Response response) {
        return new MarksCodec(BitSet.valueOf(in.nioBuffer())).read(response);
    }

    private Response read(Response response) {
        return switch (response) {
            case Response.Users page ->
                    new Response.MarkedUsers(
                            page,
                            marks.get(0, page.users().size()).stream()
                                    .mapToObj(index -> page.users().get(index).name())
                                    .collect(Collectors.toSet()));
            case Response.Sessions page ->
                    new Response.Sessions(
                            read(page.sessions(), SessionSummary::ending), page.cursor());
            case Response.LockHeld held ->
                    new Response.LockHeld(
                            held.token(),
                            held.session(),
                            held.client(),
                            held.metadata(),
                            held.waiters(),
                            held.lastToken(),
                            held.isInDoubt(),
                            marks.get(0));
            case Response.LockDetails lock ->
                    new Response.LockDetails(
                            lock.lockKind(),
                            lock.limit(),
                            lock.clockMillis(),
                            readHolders(lock.holders()),
                            lock.holderCount(),
                            lock.waiters(),
                            lock.waiterCount(),
                            lock.isInDoubt());
            case Response.Locks page ->
                    new Response.Locks(page.clockMillis(), readLocks(page.locks()), page.cursor());
            case Response.Waits waits ->
                    new Response.Waits(
                            waits.clockMillis(), readLocks(waits.locks()), waits.isComplete());
            default -> response;
        };
    }

    private List<LockSummary> readLocks(List<LockSummary> locks) {
        List<LockSummary> merged = new ArrayList<>();
        for (LockSummary lock : locks) {
            merged.add(
                    new LockSummary(
                            lock.name(),
                            lock.kind(),
                            readHolders(lock.holders()),
                            lock.holderCount(),
                            lock.waiters(),
                            lock.waiterCount()));
        }
        return merged;
    }

    private List<LockParty> readHolders(List<LockParty> holders) {
        return read(holders, holder -> holder.beingReleased(holder.untilMillis()));
    }

    private <T> List<T> read(List<T> items, UnaryOperator<T> mark) {
        List<T> merged = new ArrayList<>();
        for (T item : items) {
            merged.add(marks.get(count++) ? mark.apply(item) : item);
        }
        return merged;
    }
}
