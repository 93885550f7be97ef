package io.raftlock.chaos.client;

import io.raftlock.client.DistributedLock;

import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * Reads the store under a lock, waits, and writes. Does not check its hold before it writes,
 * because the token alone must keep former holders out.
 */
final class FencedUpdates extends ClientWorkload {
    private static final int LONGEST_PAUSE_MILLIS = 20;

    private final StoreClient store;

    FencedUpdates(Actor actor, WatchedClient client, StoreClient store) {
        super(actor, client);
        this.store = store;
    }

    @Override
    public void cycle() throws InterruptedException, TimeoutException {
        DistributedLock lock = client.lock(actor.randomLock());
        Optional<Holding> taken = FencedMutex.acquire(actor, lock);
        client.look();
        if (taken.isPresent()) {
            try {
                update(actor, store, taken.get());
            } finally {
                taken.get().release();
            }
        }
    }

    static void update(Actor actor, StoreClient store, Holding holding)
            throws InterruptedException, TimeoutException {
        long version = store.read(holding.lock(), holding.token());
        if (version != 0) {
            holding.keep(actor.randomNanos(LONGEST_PAUSE_MILLIS));
            store.write(holding.lock(), holding.token(), holding.call(), version);
        }
    }
}
