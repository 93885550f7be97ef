package io.raftlock.bench.compare;

import io.raftlock.bench.load.Cell;
import io.raftlock.bench.load.Cell.Mode;
import io.raftlock.bench.peer.PeerSystem;

import java.time.Duration;
import java.util.List;

/**
 * The load before a system's first cell. It has to be heavy as well as long: under few callers the
 * compilers of servers and client are still busy when the first cells are measured.
 */
final class WarmUp {
    private static final int VARIANT_DIVISOR = 4;

    private WarmUp() {}

    /** Returns its parts, which last equally long. */
    static List<Cell> of(PeerSystem system) {
        if (system == PeerSystem.RAFT_LOCK_REDIS_PORT) {
            return List.of(Cell.closed(Mode.BLOCKING, 64));
        }
        if (system != system.base()) {
            return List.of(Cell.closed(Mode.BLOCKING, 16), Cell.closed(Mode.HOT, 16));
        }
        return List.of(
                Cell.closed(Mode.BLOCKING, 64),
                Cell.closed(system.isAsync() ? Mode.ASYNC : Mode.BLOCKING, 256),
                Cell.closed(Mode.HOT, 16));
    }

    /**
     * Returns how long it lasts. A variant comes after its base, and shares most of its code, but
     * for the Redis port.
     */
    static Duration length(PeerSystem system, Duration heat) {
        return system == system.base() || system == PeerSystem.RAFT_LOCK_REDIS_PORT
                ? heat
                : heat.dividedBy(VARIANT_DIVISOR);
    }
}
