package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A latch under random requests, retries, ends of sessions and restarts. */
class LatchPropertyTest {
    private static final int STEPS = 40;
    private static final int COUNT = 10;

    private final TestLog log = new TestLog();
    private final List<TestSession> sessions = new ArrayList<>();
    private final List<Request.Acquire> awaiting = new ArrayList<>();

    /** The whole model: what remains of the count. */
    private int remaining = COUNT;

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void allWaitWhileSomethingRemainsAndNobodyAfterThat(@ForAll long seed) {
        // All tries share this object, but no state.
        new LatchPropertyTest().play(new Random(seed));
    }

    private void play(Random chance) {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        sessions.add(log.open());
        sessions.add(log.open());
        for (int step = 1; step <= STEPS; step++) {
            act(chance, step);
            if (chance.nextInt(10) == 0) {
                log.restart();
            }
            int left = remaining;
            for (Request.Acquire each : awaiting) {
                assertThat(log.holds(each))
                        .as("step %d, %d left, %d", step, left, each.lock().owner())
                        .isEqualTo(left == 0);
            }
        }
    }

    private void act(Random chance, int owner) {
        int at = chance.nextInt(2);
        TestSession session = sessions.get(at);
        switch (chance.nextInt(6)) {
            case 0, 1 -> {
                LockRequest lock =
                        new LockRequest(new LockName("l"), owner, 0, "", LockMode.latch(COUNT));
                awaiting.add(session.acquire(true, lock));
                log.apply(awaiting.get(awaiting.size() - 1));
            }
            case 2 -> {
                awaiting.removeIf(acquire -> acquire.session().equals(session.id()));
                sessions.set(at, log.open());
                log.apply(session.close());
            }
            default -> {
                int by = chance.nextInt(3);
                remaining = Math.max(0, remaining - by);
                Command down = Command.of(session.countDown("l", COUNT, by));
                assertThat(log.apply(down)).isEqualTo(new Outcome.Counted(remaining));
                assertThat(log.apply(down)).as("a retry").isEqualTo(new Outcome.Counted(remaining));
            }
        }
    }
}
