package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event;
import io.raftlock.client.DetachedHold;
import io.raftlock.client.DistributedLock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Acquires several locks together, or detaches the hold of a single one and takes it up in another
 * session. Each actor has its own sessions.
 */
final class SetsAndDetachedHolds extends ClientWorkload {
    private static final int RESERVED_MILLIS = 300;

    /** For how long the lock certainly stays taken, though clocks differ. */
    private static final int SURELY_RESERVED_MILLIS = RESERVED_MILLIS * 95 / 100;

    private final WatchedClient other;

    SetsAndDetachedHolds(Actor actor, LockClients clients) {
        super(actor, clients.open());
        other = clients.open();
    }

    @Override
    public void cycle() {
        if (actor.random().nextInt(4) == 0) {
            detach();
        } else {
            useSet();
        }
        client.look();
        other.look();
    }

    private void useSet() {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < actor.spec().locks(); i++) {
            names.add(actor.spec().lock(i));
        }
        Collections.shuffle(names, actor.random());
        List<String> some = names.subList(0, 2 + actor.random().nextInt(2));
        DistributedLock set = client.lockSet(some.toArray(String[]::new));
        String inOrder = String.join(Event.BETWEEN_NAMES, some.stream().sorted().toList());
        FencedMutex.acquire(actor, set, inOrder)
                .ifPresent(holding -> FencedMutex.use(actor, holding));
    }

    private void detach() {
        DistributedLock lock = client.lock(actor.randomLock());
        Optional<Holding> taken = FencedMutex.acquire(actor, lock);
        if (taken.isEmpty()) {
            return;
        }
        Holding holding = taken.get();
        long sinceNanos = actor.calls().nowNanos();
        Optional<DetachedHold> detached = holding.detach(Duration.ofMillis(RESERVED_MILLIS));
        if (detached.isEmpty()) {
            return;
        }
        actor.gate().rest(actor.randomNanos(RESERVED_MILLIS));
        long surelyUntil = sinceNanos + TimeUnit.MILLISECONDS.toNanos(SURELY_RESERVED_MILLIS);
        holding.wasTakenUntil(Math.min(actor.calls().nowNanos(), surelyUntil));
        takeUp(detached.get()).ifPresent(again -> FencedMutex.use(actor, again));
        if (actor.random().nextInt(4) == 0) {
            takeUp(detached.get()).ifPresent(Holding::release); // must be refused
        }
    }

    private Optional<Holding> takeUp(DetachedHold hold) {
        return actor.takeUp(hold, with -> other.takeUp(hold, with));
    }
}
