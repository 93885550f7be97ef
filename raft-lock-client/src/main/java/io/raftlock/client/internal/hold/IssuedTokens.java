package io.raftlock.client.internal.hold;

import io.raftlock.client.FencingToken;

import org.jspecify.annotations.Nullable;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds a hold by the token that its owner has asked for, because the token is all that a guard is
 * given. A hold stays listed until it is released or garbage collected, so a lost hold is still
 * found. For use by any thread.
 */
public final class IssuedTokens {
    private static final Map<Key, Entry> HOLDS = new ConcurrentHashMap<>();
    private static final ReferenceQueue<Hold> COLLECTED = new ReferenceQueue<>();

    /** Compares by identity: readers, and holds in different clusters, can have equal tokens. */
    private record Key(FencingToken token) {
        @Override
        @SuppressWarnings("ReferenceEquality")
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && key.token == token;
        }

        @Override
        public int hashCode() {
            return token.hashCode();
        }
    }

    private static final class Entry extends WeakReference<Hold> {
        final Key key;

        Entry(Key key, Hold hold) {
            super(hold, COLLECTED);
            this.key = key;
        }
    }

    private IssuedTokens() {}

    static void add(FencingToken token, Hold hold) {
        for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
            HOLDS.remove(((Entry) gone).key, gone);
        }
        Key key = new Key(token);
        HOLDS.put(key, new Entry(key, hold));
    }

    static void remove(FencingToken token) {
        HOLDS.remove(new Key(token));
    }

    /** Returns the hold that handed out this very object. */
    public static Optional<Hold> find(FencingToken token) {
        return Optional.ofNullable(HOLDS.get(new Key(token))).map(Entry::get);
    }

    /**
     * Returns what is left of the time limit of the token's hold, regardless of the lease: zero if
     * the hold was lost, and empty if it has no limit.
     */
    public static Optional<Duration> timeLeft(FencingToken token) {
        return find(token).map(Hold::timeToDeadline);
    }
}
