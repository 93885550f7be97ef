package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** The {@link SetPass} state of each waiting lock set that another request has bypassed. */
final class SetPasses {

    private record Key(SessionId session, long number) {
        static final Comparator<Key> ORDER =
                Comparator.comparing(Key::session).thenComparingLong(Key::number);
    }

    private final TreeMap<Key, SetPass> bySet = new TreeMap<>(Key.ORDER);

    @Nullable SetPass of(Claim set) {
        return bySet.get(new Key(set.session(), set.number()));
    }

    /**
     * Returns a mask in which bit {@code i} is set if the claim requests lock {@code i} of the lock
     * set.
     */
    static int requestedLockMask(Claim set, Claim claim) {
        List<LockName> names = set.names();
        int bits = 0;
        for (LockName name : claim.names()) {
            int index = names.indexOf(name);
            bits |= index < 0 ? 0 : 1 << index;
        }
        return bits;
    }

    boolean isEmpty() {
        return bySet.isEmpty();
    }

    void clear() {
        bySet.clear();
    }

    void put(SetPass pass) {
        bySet.put(new Key(pass.session(), pass.number()), pass);
    }

    void waitEnded(Claim claim) {
        if (!bySet.isEmpty()) {
            bySet.remove(new Key(claim.session(), claim.number()));
        }
    }

    List<SetPass> snapshot() {
        return List.copyOf(bySet.values());
    }
}
