package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.DistributedLock;
import io.raftlock.client.DistributedReadWriteLock;

import java.time.Duration;
import java.util.Optional;

/**
 * Reads or writes under a read-write lock. Some threads become the writer while they read, or go on
 * as a reader after they have written. Each actor has its own session.
 */
final class ReadersAndWriters extends ClientWorkload {
    private static final int LONGEST_WAIT_MILLIS = 50;

    ReadersAndWriters(Actor actor, LockClients clients) {
        super(actor, clients.open());
    }

    @Override
    public void cycle() {
        DistributedReadWriteLock lock = client.readWriteLock(actor.randomLock());
        switch (actor.random().nextInt(8)) {
            case 0 -> upgrade(lock);
            case 1 -> downgrade(lock);
            case 2, 3 -> use(FencedMutex.acquire(actor, lock.writeLock()));
            default -> use(FencedMutex.acquire(actor, lock.readLock()));
        }
        client.look();
    }

    private void use(Optional<Holding> taken) {
        client.look();
        taken.ifPresent(holding -> FencedMutex.use(actor, holding));
    }

    private void upgrade(DistributedReadWriteLock lock) {
        Optional<Holding> reader = lock(lock.readLock());
        if (reader.isPresent()) {
            Duration longest = actor.randomTimeout(LONGEST_WAIT_MILLIS);
            use(
                    actor.acquireForThread(
                            Action.TIMED_LOCK,
                            lock.writeLock(),
                            with -> lock.writeLock().tryLock(longest, with)));
            reader.get().release();
        }
    }

    private void downgrade(DistributedReadWriteLock lock) {
        Optional<Holding> writer = lock(lock.writeLock());
        if (writer.isPresent()) {
            Optional<Holding> reader = lock(lock.readLock());
            writer.get().release();
            use(reader);
        }
    }

    private Optional<Holding> lock(DistributedLock lock) {
        actor.awaitTurn();
        return actor.acquireForThread(
                Action.LOCK,
                lock,
                with -> {
                    lock.lockWith(with);
                    return true;
                });
    }
}
