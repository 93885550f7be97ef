package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Inventory;
import io.raftlock.server.lock.LockStateMachine;

import java.util.function.ToLongFunction;

/** Describes a lock's holders and waiters to clients. */
final class LockDescription {
    /** An upper bound on the number of holders, or waiters, that fit in a response. */
    private static final int MAX_HOLDERS_OR_WAITERS = 512;

    private final LockStateMachine state;

    /** See {@link EarlyGrants#isInDoubt}. */
    private final boolean isInDoubt;

    LockDescription(LockStateMachine state, boolean isInDoubt) {
        this.isInDoubt = isInDoubt;
        this.state = state;
    }

    /** Describes the lock's oldest hold, or reports that the lock is free. */
    Response holder(LockName name) {
        return state.oldestHold(name)
                .<Response>map(
                        hold ->
                                new Response.LockHeld(
                                        hold.token(),
                                        hold.claim().session(),
                                        state.client(hold.claim().session()),
                                        hold.claim().lock().metadata(),
                                        state.waiterCount(name),
                                        hold.lastToken(),
                                        isInDoubt,
                                        state.inventory().party(hold).isBeingReleased()))
                .orElseGet(Response.LockFree::new);
    }

    /**
     * Describes as many of the lock's holders and waiters as fit in a response.
     *
     * @param clockMillis the current cluster time
     * @param waitingSinceMillis returns when a wait began; see {@link Inventory#withWaitTimes}
     */
    Response details(LockName name, long clockMillis, ToLongFunction<Claim> waitingSinceMillis) {
        Inventory inventory = state.inventory().withWaitTimes(waitingSinceMillis);
        return inventory
                .lock(name, MAX_HOLDERS_OR_WAITERS)
                .<Response>map(
                        lock ->
                                new Response.LockDetails(
                                        lock.kind(),
                                        inventory.permits(name),
                                        clockMillis,
                                        Page.truncate(lock.holders()),
                                        lock.holderCount(),
                                        Page.truncate(lock.waiters()),
                                        lock.waiterCount(),
                                        isInDoubt))
                .orElseGet(Response.LockFree::new);
    }
}
