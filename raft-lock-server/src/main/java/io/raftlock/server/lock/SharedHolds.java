package io.raftlock.server.lock;

import io.raftlock.protocol.LockMode;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The holds of a lock that can have several, in the order of the log, and the reader that waits to
 * become the writer.
 *
 * <p>Shared with snapshots and changed like a {@link FairQueue}: the methods that change it return
 * the one to go on with.
 */
final class SharedHolds {
    private final LockMode.Kind kind;
    private final int limit;
    private final long generation;
    private final LinkedHashMap<Key, Grant> grants;
    private final @Nullable Claim upgrade;
    private int permits;

    /** An owner has one hold, or a reader's and the writer's. */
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
     * Makes holds that are empty.
     *
     * @param limit permits that the lock has
     */
    SharedHolds(LockMode.Kind kind, int limit, long generation) {
        this(kind, limit, generation, Map.of(), 0, null);
    }

    private SharedHolds(
            LockMode.Kind kind,
            int limit,
            long generation,
            Map<Key, Grant> grants,
            int permits,
            @Nullable Claim upgrade) {
        this.kind = kind;
        this.limit = limit;
        this.generation = generation;
        this.grants = new LinkedHashMap<>(grants);
        this.permits = permits;
        this.upgrade = upgrade;
    }

    private SharedHolds in(long current) {
        return current == generation
                ? this
                : new SharedHolds(kind, limit, current, grants, permits, upgrade);
    }

    LockMode.Kind kind() {
        return kind;
    }

    /** Returns how many permits the lock has. */
    int limit() {
        return limit;
    }

    boolean isEmpty() {
        return grants.isEmpty();
    }

    int size() {
        return grants.size();
    }

    List<Grant> first(int most) {
        return most >= size()
                ? List.copyOf(grants.values())
                : grants.values().stream().limit(most).toList();
    }

    /** Returns the hold that began first, or null if there is none. */
    @Nullable Grant oldest() {
        return grants.isEmpty() ? null : grants.values().iterator().next();
    }

    /** Returns the claim's hold, or null if it has none. */
    @Nullable Grant of(Claim claim) {
        Grant found = grants.get(Key.of(claim));
        return found != null && found.claim().equals(claim) ? found : null;
    }

    /** Returns the owner's hold, or null if it has none. */
    @Nullable Grant of(Owner owner, boolean isWriter) {
        return grants.get(new Key(owner, isWriter));
    }

    /** Returns how many permits all holds have together. */
    int permits() {
        return permits;
    }

    /** Returns how many permits the owner's holds have. */
    int permitsOf(Owner owner) {
        return permits(of(owner, false)) + permits(of(owner, true));
    }

    private static int permits(@Nullable Grant grant) {
        return grant == null ? 0 : grant.claim().lock().mode().permits();
    }

    /** Returns the reader that waits to become the writer, or null. */
    @Nullable Claim upgrade() {
        return upgrade;
    }

    /** Returns the holds with this one, in place of the one that its claim had before. */
    SharedHolds with(Grant grant, long currentGeneration) {
        SharedHolds holds = in(currentGeneration);
        Grant before = holds.grants.put(Key.of(grant.claim()), grant);
        holds.permits += permits(grant) - permits(before);
        return holds;
    }

    SharedHolds without(Claim claim, long currentGeneration) {
        SharedHolds holds = in(currentGeneration);
        Grant ended = holds.grants.remove(Key.of(claim));
        Invariant.check(ended != null, "a hold is known");
        holds.permits -= permits(ended);
        return holds;
    }

    /** Returns the same holds with another reader that waits to become the writer, or with none. */
    SharedHolds withUpgrade(@Nullable Claim claim) {
        return new SharedHolds(kind, limit, generation, grants, permits, claim);
    }

    /** Returns the same holds of a lock with another number of permits. */
    SharedHolds withLimit(int permitsOfLock) {
        return new SharedHolds(kind, permitsOfLock, generation, grants, permits, upgrade);
    }
}
