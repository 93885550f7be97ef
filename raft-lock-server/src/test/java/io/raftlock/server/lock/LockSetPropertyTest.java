package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Sets of locks under random requests, retries, ends of sessions and leases, and restarts. */
public class LockSetPropertyTest {
    private static final int STEPS = 300;

    private final TestLog log = new TestLog();
    private final List<TestSession> sessions = new ArrayList<>();
    private final Model model = new Model();
    private long lastOwner;

    /** Who asks first gets each of its locks first; nobody has some locks of a set. */
    private static final class Model {
        /** All that hold or wait, in the order in which they came. */
        private final List<Request.Acquire> order = new ArrayList<>();

        boolean holds(Request.Acquire acquire) {
            return order.contains(acquire) && isFree(acquire, order.indexOf(acquire));
        }

        private boolean isFree(Request.Acquire acquire, int before) {
            return order.subList(0, before).stream()
                    .allMatch(
                            earlier ->
                                    Collections.disjoint(
                                            earlier.lock().names(), acquire.lock().names()));
        }

        void acquire(Request.Acquire acquire) {
            if (acquire.queue() || isFree(acquire, order.size())) {
                order.add(acquire);
            }
        }
    }

    @Property(tries = 60, shrinking = ShrinkingMode.OFF)
    void allLocksOfASetAreHeldOrNone(@ForAll long seed) {
        // All tries share this object, but no state.
        new LockSetPropertyTest().play(new Random(seed));
    }

    private void play(Random chance) {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        for (int at = 0; at < 3; at++) {
            sessions.add(log.open());
        }
        List<Command> done = new ArrayList<>();
        for (int step = 0; step < STEPS; step++) {
            Command command = command(chance);
            log.apply(command);
            done.add(command);
            log.apply(done.get(done.size() - 1 - chance.nextInt(Math.min(done.size(), 5))));
            if (chance.nextInt(20) == 0) {
                log.restart();
            }
            for (Request.Acquire acquire : model.order) {
                assertThat(log.holds(acquire)).as("%s", acquire).isEqualTo(model.holds(acquire));
                assertThat(log.waits(acquire)).isNotEqualTo(log.holds(acquire));
            }
            assertThat(log.machine().holdCount() + log.machine().waiterCount())
                    .isEqualTo(
                            model.order.stream()
                                    .mapToInt(
                                            each ->
                                                    model.holds(each)
                                                            ? each.lock().names().size()
                                                            : 1)
                                    .sum());
        }
    }

    private Command command(Random chance) {
        int what = model.order.isEmpty() ? 0 : chance.nextInt(20);
        if (what < 10) {
            Request.Acquire acquire = acquire(chance);
            model.acquire(acquire);
            return Command.of(acquire);
        }
        if (what == 10) {
            int at = chance.nextInt(sessions.size());
            TestSession ended = sessions.set(at, log.open());
            model.order.removeIf(acquire -> acquire.session().equals(ended.id()));
            return ended.close();
        }
        Request.Acquire ending = model.order.get(chance.nextInt(model.order.size()));
        boolean holds = model.holds(ending);
        long token = holds ? log.token(ending) : 0;
        List<LockName> names = ending.lock().names();
        String any = names.get(chance.nextInt(names.size())).value();
        if (holds && what < 13 && ending.lock().maxHoldMillis() > 0) {
            log.advanceMillis(ending.lock().maxHoldMillis());
            model.order.remove(ending);
            return new Command.ExpireHold(new LockName(any), token);
        }
        model.order.remove(ending);
        TestSession session =
                sessions.stream()
                        .filter(each -> each.id().equals(ending.session()))
                        .findFirst()
                        .orElseThrow();
        return holds && what < 18
                ? Command.of(session.release(any, ending.lock().owner(), token))
                : Command.of(session.cancel(ending));
    }

    private Request.Acquire acquire(Random chance) {
        List<LockName> names = new ArrayList<>();
        for (String name : new String[] {"a", "b", "c", "d", "e"}) {
            names.add(new LockName(name));
        }
        Collections.shuffle(names, chance);
        lastOwner++;
        return sessions.get(chance.nextInt(sessions.size()))
                .acquire(
                        chance.nextInt(4) > 0,
                        new LockRequest(
                                names.get(0),
                                lastOwner,
                                chance.nextInt(3) * 1_000L,
                                "",
                                LockMode.MUTEX,
                                AcquireTerms.of(
                                        0, names.subList(1, 1 + chance.nextInt(3)), false)));
    }
}
