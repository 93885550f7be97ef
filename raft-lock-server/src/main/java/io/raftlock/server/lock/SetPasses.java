package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Bounds how often a waiting set is passed, so that it does not starve. */
final class SetPasses {
    private static final long FIRST_PAUSE_MILLIS = 250;
    private static final long MAX_PAUSE_MILLIS = 3_600_000;

    private record Key(SessionId session, long number) {
        static final Comparator<Key> ORDER =
                Comparator.comparing(Key::session).thenComparingLong(Key::number);
    }

    private final TreeMap<Key, SetPass> bySet = new TreeMap<>(Key.ORDER);
    private final Locks locks;

    SetPasses(Locks locks) {
        this.locks = locks;
    }

    /**
     * Returns the set's record after another pass, or null if it may not be passed now.
     *
     * <p>Passing is free while a hold that is older than the round blocks the set: it could not
     * have its locks anyway. After that it is passed once on each lock. If it still waits after a
     * pause, its blockers may need more than that, so a new round begins. The pause doubles each
     * time, and so outlasts in the end any holds that merely overlap.
     *
     * @param token that the passing claim would get
     */
    @Nullable SetPass afterPass(Claim set, Claim passing, long token, long clockMillis) {
        SetPass before = bySet.get(new Key(set.session(), set.number()));
        int wanted = bits(set, passing);
        long roundToken = before == null ? token : before.roundToken();
        int passed = before == null ? 0 : before.passedLocks();
        long pauseMillis = before == null ? FIRST_PAUSE_MILLIS : before.pauseMillis();
        if (before != null && (passed & wanted) != 0 && !isBlockedBefore(set, roundToken)) {
            if (clockMillis < before.lastPassMillis() + pauseMillis) {
                return null;
            }
            roundToken = token;
            passed = 0;
            pauseMillis = Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis);
        }
        passed |= isBlockedBefore(set, roundToken) ? 0 : wanted;
        return new SetPass(
                set.session(), set.number(), roundToken, passed, pauseMillis, clockMillis);
    }

    private static int bits(Claim set, Claim passing) {
        List<LockName> names = set.names();
        int bits = 0;
        for (LockName name : passing.names()) {
            int at = names.indexOf(name);
            bits |= at < 0 ? 0 : 1 << at;
        }
        return bits;
    }

    private boolean isBlockedBefore(Claim set, long token) {
        for (LockName name : set.names()) {
            Grant hold = locks.get(name).oldestGrant();
            if (hold != null && hold.token() < token) {
                return true;
            }
        }
        return false;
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
