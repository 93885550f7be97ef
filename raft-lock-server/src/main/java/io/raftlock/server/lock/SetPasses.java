package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Bounds how often a waiting set is passed, so that it does not starve. */
final class SetPasses {
    private static final long FIRST_PAUSE_MILLIS = 50;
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
     * <p>A pass that cannot go on for ever is free: see {@link #isFree}. Beside those, the set is
     * passed once on each lock. If it still waits after a pause, its blockers may need more than
     * that, so a new round begins. The pause doubles each time, and so outlasts in the end any
     * holds that merely overlap.
     *
     * @param token that the passing claim would get
     */
    @Nullable SetPass afterPass(Claim set, Claim passing, long token, long clockMillis) {
        SetPass before = bySet.get(new Key(set.session(), set.number()));
        int wanted = bits(set, passing);
        long roundToken = before == null ? token : before.roundToken();
        int passed = before == null ? 0 : before.passedLocks();
        long pauseMillis = before == null ? FIRST_PAUSE_MILLIS : before.pauseMillis();
        if (before != null && (passed & wanted) != 0 && !isFree(set, wanted, roundToken)) {
            if (clockMillis < before.lastPassMillis() + pauseMillis) {
                return null;
            }
            roundToken = token;
            passed = 0;
            pauseMillis = Math.min(MAX_PAUSE_MILLIS, 2 * pauseMillis);
        }
        passed |= isFree(set, wanted, roundToken) ? 0 : wanted;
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

    /** Returns when a set that may not be passed now can begin another round. */
    long nextRoundMillis(Claim set) {
        SetPass pass = Objects.requireNonNull(bySet.get(new Key(set.session(), set.number())));
        return pass.lastPassMillis() + pass.pauseMillis();
    }

    /**
     * Whether the set could not be granted anyway, because of an earlier waiter or a hold from
     * before the round. Or whether the wanted locks sort after one of the set's that is held: such
     * passes come to an end, and are all that callers need who lock in the order of the names.
     */
    private boolean isFree(Claim set, int wanted, long roundToken) {
        List<LockName> names = set.names();
        LockName firstHeld = null;
        LockName firstWanted = null;
        for (int at = 0; at < names.size(); at++) {
            Lock lock = locks.get(names.get(at));
            Grant hold = lock.oldestGrant();
            if (!set.equals(lock.head()) || (hold != null && hold.token() < roundToken)) {
                return true;
            }
            firstHeld = hold == null ? firstHeld : first(firstHeld, lock.name());
            firstWanted = (wanted & (1 << at)) == 0 ? firstWanted : first(firstWanted, lock.name());
        }
        return firstHeld != null && firstWanted != null && firstHeld.compareTo(firstWanted) < 0;
    }

    private static LockName first(@Nullable LockName one, LockName other) {
        return one != null && one.compareTo(other) < 0 ? one : other;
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
