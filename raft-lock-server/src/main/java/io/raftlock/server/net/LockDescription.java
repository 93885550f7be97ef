package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Inventory;
import io.raftlock.server.lock.LockStateMachine;

import java.util.function.ToLongFunction;

/** Who holds a lock and who waits for it, as clients are told. */
final class LockDescription {
    /** More holders, or waiters, than fit into an answer. */
    private static final int MAX_PARTIES = 512;

    private final LockStateMachine state;

    LockDescription(LockStateMachine state) {
        this.state = state;
    }

    /** Returns the oldest hold. */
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
                                        hold.lastToken()))
                .orElseGet(Response.LockFree::new);
    }

    /**
     * Returns all holds and waits.
     *
     * @param clockMillis the cluster clock
     * @param waitingSinceMillis as of {@link Inventory#withWaitTimes}
     */
    Response details(LockName name, long clockMillis, ToLongFunction<Claim> waitingSinceMillis) {
        Inventory inventory = state.inventory().withWaitTimes(waitingSinceMillis);
        return inventory
                .lock(name, MAX_PARTIES)
                .<Response>map(
                        lock ->
                                new Response.LockDetails(
                                        lock.kind(),
                                        inventory.permits(name),
                                        clockMillis,
                                        Page.thatFit(lock.holders()),
                                        lock.holderCount(),
                                        Page.thatFit(lock.waiters()),
                                        lock.waiterCount()))
                .orElseGet(Response.LockFree::new);
    }
}
