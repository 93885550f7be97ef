package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.DistributedLatch;
import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.LockRefusedException;
import io.raftlock.protocol.LockName;

import java.util.concurrent.TimeUnit;

/** The calls for what outlives sessions: latches, and the permits of semaphores. They block. */
final class StoredCalls {
    private static final int COUNT = 5;

    private final Program program;
    private final World world;
    private final Chance chance;

    StoredCalls(Program program) {
        this.program = program;
        world = program.world;
        chance = world.chance;
    }

    void makeAny() {
        // A latch opens only once, so there is a new one every two seconds.
        long occasion = TimeUnit.NANOSECONDS.toSeconds(world.timeline.nowNanos()) / 2;
        DistributedLatch latch = program.client.latch("latch-" + occasion, COUNT);
        try {
            switch ((int) chance.between(0, 6)) {
                case 0, 1 -> resize(program.client.semaphore(chance.oneOf(world.locks).value(), 3));
                case 2, 3 -> await(latch);
                default -> countDown(latch);
            }
        } catch (InterruptedException interrupted) {
            world.count(Feature.INTERRUPT);
        } catch (Exception failure) {
            program.expectOfCommand(failure);
        }
    }

    private void resize(DistributedSemaphore semaphore) {
        int permits = (int) chance.between(1, 5);
        if (chance.percent(60)) {
            semaphore.resize(permits);
            world.count(Feature.RESIZE);
        } else if (chance.percent(60)) {
            semaphore.resize(permits, chance.duration(10, 2_000));
            world.count(Feature.LIFETIME);
        } else if (semaphore.resetPermits()) {
            world.count(Feature.DELETION);
        }
    }

    private void await(DistributedLatch latch) throws Exception {
        if (program.interruptedAtTimes(() -> latch.await(chance.duration(1, 1_000)))) {
            require(world.history.hasOpened(new LockName(latch.name())), "%s is not open", latch);
            world.count(Feature.LATCH_OPENED);
        }
    }

    private void countDown(DistributedLatch latch) {
        if (chance.percent(10)) {
            latch.delete();
            return;
        }
        int by = (int) chance.between(1, 2);
        world.countedAtMost += by;
        try {
            if (chance.percent(70)) {
                latch.countDown(by);
            } else {
                latch.countDown(by, chance.duration(10, 2_000));
            }
            world.countedAtLeast += by;
        } catch (ClusterUnavailableException | LockRefusedException withoutEffect) {
            world.countedAtMost -= by;
            throw withoutEffect;
        }
    }
}
