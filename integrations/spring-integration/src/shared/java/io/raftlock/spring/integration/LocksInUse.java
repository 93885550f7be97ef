package io.raftlock.spring.integration;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/** One instance of each lock, for as long as anybody refers to it. Any thread. */
final class LocksInUse<L> {
    private final Map<L, WeakReference<L>> locks = new WeakHashMap<>();

    /** Returns the equal lock that is in use, or else this one. */
    synchronized L intern(L lock) {
        WeakReference<L> known = locks.get(lock);
        L inUse = known == null ? null : known.get();
        if (inUse != null) {
            return inUse;
        }
        locks.put(lock, new WeakReference<>(lock));
        return lock;
    }
}
