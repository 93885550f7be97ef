package io.raftlock.chaos.client;

import io.raftlock.chaos.history.Event.Action;
import io.raftlock.client.DistributedLatch;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Counts a latch down until it is open, while another thread and session waits for it. There is a
 * new latch several times a second. All clients of a run use the same, since they name it by the
 * machine's clock.
 */
final class LatchRounds implements Workload {
    /** More than a client has actors. So one of them counts again, after all have waited for it. */
    private static final int COUNT = 5;

    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int LONGEST_PAUSE_MILLIS = 50;
    private static final int LONGEST_WAIT_MILLIS = 100;

    private final Actor actor;
    private final Actor assistant;
    private final WatchedClient counting;
    private final WatchedClient waiting;

    LatchRounds(Actor actor, LockClients clients) {
        this.actor = actor;
        assistant = actor.assistant();
        counting = clients.open();
        waiting = clients.open();
    }

    @Override
    public void cycle() throws InterruptedException {
        String name = actor.spec().lock((int) (actor.calls().nowNanos() / ROUND_NANOS));
        Thread waiter = new Thread(() -> await(waiting.latch(name, COUNT)), "awaits-" + name);
        waiter.start();
        open(counting.latch(name, COUNT));
        waiter.join();
        counting.look();
        waiting.look();
        actor.gate().rest(actor.randomNanos(LONGEST_PAUSE_MILLIS));
    }

    private void await(DistributedLatch latch) {
        OptionalLong _ =
                assistant.call(
                        Action.AWAIT,
                        latch.name(),
                        0,
                        () -> {
                            latch.await();
                            return OptionalLong.of(0);
                        });
    }

    /** Goes on when the client is to stop, since others wait for the latch. */
    private void open(DistributedLatch latch) {
        boolean isOpen = false;
        while (!isOpen) {
            actor.awaitTurn();
            OptionalLong remaining = countDown(latch);
            if (remaining.isEmpty() && actor.gate().isStopped()) {
                return; // the client may be closed
            }
            isOpen = (remaining.isPresent() && remaining.getAsLong() == 0) || isOpenSoon(latch);
        }
    }

    private OptionalLong countDown(DistributedLatch latch) {
        return actor.call(
                Action.COUNT_DOWN, latch.name(), 0, () -> OptionalLong.of(latch.countDown()));
    }

    private boolean isOpenSoon(DistributedLatch latch) {
        Duration longest = actor.randomTimeout(LONGEST_WAIT_MILLIS);
        return actor.call(
                        Action.AWAIT,
                        latch.name(),
                        0,
                        () -> latch.await(longest) ? OptionalLong.of(0) : OptionalLong.empty())
                .isPresent();
    }
}
