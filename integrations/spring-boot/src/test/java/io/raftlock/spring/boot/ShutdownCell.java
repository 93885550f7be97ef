package io.raftlock.spring.boot;

import java.util.ArrayList;
import java.util.List;

/** One way in which a shutdown can find a call of a locked method. */
record ShutdownCell(
        Holder holder, boolean isVirtual, Need need, State state, boolean hasAsyncEvents) {

    /** Who makes the call. */
    enum Holder {
        SCHEDULER,
        AWAITED_SCHEDULER,
        ASYNC,
        AWAITED_ASYNC,
        REQUEST,
        LISTENER,
        OWN_THREAD;

        boolean isAwaited() {
            return this == AWAITED_SCHEDULER || this == AWAITED_ASYNC;
        }
    }

    /** What the method uses. */
    enum Need {
        OWN_BEAN,
        POOL,
        /** A {@code SmartLifecycle} in the default phase, which stops first. */
        LIFECYCLE_BEAN,
        /** A {@code Lifecycle}, which stops last. */
        CONNECTION_FACTORY,
        DATA_SOURCE;

        boolean isStopped() {
            return this == LIFECYCLE_BEAN || this == CONNECTION_FACTORY;
        }
    }

    /** How far the call is when the shutdown begins. */
    enum State {
        RUNS,
        /** Another instance releases the lock during the shutdown. */
        WAITS,
        /** Another instance holds the lock until after the shutdown. */
        WAITS_IN_VAIN
    }

    /** Returns every combination. */
    static List<ShutdownCell> all() {
        List<ShutdownCell> cells = new ArrayList<>();
        for (boolean isVirtual : List.of(false, true)) {
            for (Holder holder : Holder.values()) {
                for (Need need : Need.values()) {
                    for (State state : State.values()) {
                        cells.add(new ShutdownCell(holder, isVirtual, need, state, false));
                        cells.add(new ShutdownCell(holder, isVirtual, need, state, true));
                    }
                }
            }
        }
        return cells;
    }

    @Override
    public String toString() {
        return "%s %s %s %s %s"
                .formatted(
                        holder,
                        isVirtual ? "virtual" : "platform",
                        need,
                        state,
                        hasAsyncEvents ? "async-events" : "sync-events");
    }
}
