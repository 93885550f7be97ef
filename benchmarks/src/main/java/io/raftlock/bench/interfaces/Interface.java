package io.raftlock.bench.interfaces;

import io.raftlock.bench.peer.LockType;
import io.raftlock.bench.peer.PeerCycle;

/** One way to reach the locks of a system. */
public interface Interface {
    /** Returns the lock for one caller. The interface must offer the type. */
    PeerCycle lock(LockType type, String name);
}
