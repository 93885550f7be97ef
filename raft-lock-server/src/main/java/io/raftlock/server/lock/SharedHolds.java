package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/**
 * The holds of a read-write lock, semaphore or latch in log order, and any pending upgrade from
 * read to write.
 *
 * <p>Like a {@link FairQueue}, an instance is shared with snapshots and copied on write. Each
 * snapshot ends a <i>generation</i>, and only the holds of the current generation may be modified.
 * Mutators therefore return the instance to use from then on.
 */
final class SharedHolds {
    private final LockMode.Kind kind;
    private final int limit;

    /**
     * Whether {@link #limit} was taken from the semaphore's oldest claim when the permit count set
     * by a resize was deleted. See {@link LockRecord#inheritedLimit}.
     */
    private final boolean isLimitInherited;

    private final long generation;
    private final LinkedHashMap<Key, HoldIndex.SequencedHold> grants;
    private final HoldIndex index;
    private final @Nullable Claim upgrade;
    private int permits;

    /** Identifies a hold. An owner has one hold, or both a read hold and a write hold. */
    private record Key(Owner owner, boolean isWriter) implements Comparable<Key> {
        static Key of(Claim claim) {
            return new Key(claim.owner(), claim.lock().mode().equals(LockMode.WRITE));
        }

        @Override
        public int compareTo(Key other) {
            int byOwner = owner.compareTo(other.owner);
            return byOwner == 0 ? Boolean.compare(isWriter, other.isWriter) : byOwner;
        }
    }

    /**
     * Creates an instance without holds.
     *
     * @param limit the lock's total number of permits
     */
    SharedHolds(LockMode.Kind kind, int limit, long generation) {
        this.kind = kind;
        this.limit = limit;
        this.generation = generation;
        isLimitInherited = false;
        grants = new LinkedHashMap<>();
        index = new HoldIndex();
        upgrade = null;
    }

    /**
     * Creates the next version, which shares the older one's map if their generations are equal.
     */
    private SharedHolds(
            SharedHolds older,
            long generation,
            int limit,
            boolean isLimitInherited,
            @Nullable Claim upgrade) {
        this.limit = limit;
        this.isLimitInherited = isLimitInherited;
        this.generation = generation;
        this.upgrade = upgrade;
        kind = older.kind;
        grants = generation == older.generation ? older.grants : new LinkedHashMap<>(older.grants);
        index = older.index;
        permits = older.permits;
    }

    private SharedHolds writableIn(long targetGeneration) {
        return targetGeneration == generation
                ? this
                : new SharedHolds(this, targetGeneration, limit, isLimitInherited, upgrade);
    }

    HoldIndex index() {
        return index;
    }

    int inheritedLimit() {
        return isLimitInherited ? limit : 0;
    }

    LockMode.Kind kind() {
        return kind;
    }

    /** Returns the lock's total number of permits. */
    int limit() {
        return limit;
    }

    boolean isEmpty() {
        return grants.isEmpty();
    }

    int size() {
        return grants.size();
    }

    List<Grant> first(int maxCount) {
        return stream().limit(maxCount).toList();
    }

    Stream<Grant> stream() {
        return grants.values().stream().map(HoldIndex.SequencedHold::hold);
    }

    /** Returns the hold that began first, or null if there is none. */
    @Nullable Grant oldest() {
        return grants.isEmpty() ? null : grants.values().iterator().next().hold();
    }

    /** Returns the claim's hold, or null if it has none. */
    @Nullable Grant of(Claim claim) {
        Grant hold = holdOf(grants.get(Key.of(claim)));
        return hold != null && hold.claim().equals(claim) ? hold : null;
    }

    /** Returns the owner's hold, or null if it has none. */
    @Nullable Grant of(Owner owner, boolean isWriter) {
        return holdOf(grants.get(new Key(owner, isWriter)));
    }

    private static @Nullable Grant holdOf(HoldIndex.@Nullable SequencedHold sequenced) {
        return sequenced == null ? null : sequenced.hold();
    }

    /** Returns the number of permits held. */
    int permits() {
        return permits;
    }

    /** Returns the number of permits held by the owner. */
    int permitsOf(Owner owner) {
        return permits(of(owner, false)) + permits(of(owner, true));
    }

    private static int permits(@Nullable Grant grant) {
        return grant == null ? 0 : grant.claim().lock().mode().permits();
    }

    /** Returns the pending upgrade from read to write, or null. */
    @Nullable Claim upgrade() {
        return upgrade;
    }

    /** Returns a version with this hold, which replaces any previous hold of its claim. */
    SharedHolds with(Grant grant, long currentGeneration) {
        SharedHolds holds = writableIn(currentGeneration);
        Key key = Key.of(grant.claim());
        HoldIndex.SequencedHold oldEntry = holds.grants.get(key);
        holds.grants.put(key, index.add(grant, oldEntry));
        holds.permits += permits(grant) - permits(holdOf(oldEntry));
        return holds;
    }

    SharedHolds without(Claim claim, long currentGeneration) {
        SharedHolds holds = writableIn(currentGeneration);
        HoldIndex.SequencedHold removedEntry = holds.grants.remove(Key.of(claim));
        if (removedEntry == null) {
            throw new IllegalStateException("invariant broken: the claim has no hold");
        }
        index.remove(removedEntry);
        Grant ended = removedEntry.hold();
        holds.permits -= permits(ended);
        return holds;
    }

    /** Returns a version with the given pending upgrade, or with none. */
    SharedHolds withUpgrade(@Nullable Claim claim) {
        return new SharedHolds(this, generation, limit, isLimitInherited, claim);
    }

    /** Returns a version with the given total number of permits. */
    SharedHolds withLimit(int newLimit, boolean isInherited) {
        return new SharedHolds(this, generation, newLimit, isInherited, upgrade);
    }
}
