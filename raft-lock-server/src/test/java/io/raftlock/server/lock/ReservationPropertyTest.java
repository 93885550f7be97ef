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

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Minimum holds, detached holds and those that take them up, in any order and with restarts. */
public class ReservationPropertyTest {
    private static final int STEPS = 300;
    private static final LockName K = new LockName("k");

    private final TestLog log = new TestLog();
    private final List<TestSession> sessions = new ArrayList<>();
    private final Model model = new Model();
    private long lastOwner;

    /** One lock: who has it, until when it is taken at least, and who waits. */
    private static final class Model {
        private long nowMillis;
        private final List<Request.Acquire> waiting = new ArrayList<>();
        private @Nullable LockRequest holder;
        private long minEndMillis;
        private long reservedUntilMillis;
        private long secret;

        boolean isFree() {
            return holder == null && reservedUntilMillis == 0;
        }

        void take(LockRequest lock) {
            holder = lock;
            reservedUntilMillis = 0;
            minEndMillis = nowMillis + lock.terms().minHoldMillis();
        }

        /** The hold ends; the lock stays reserved for a while, or passes on. */
        void end(long untilMillis, long newSecret) {
            holder = null;
            reservedUntilMillis = Math.max(untilMillis, minEndMillis);
            secret = newSecret;
            passOn();
        }

        void passOn() {
            if (holder == null && reservedUntilMillis <= nowMillis) {
                reservedUntilMillis = 0;
                if (!waiting.isEmpty()) {
                    take(waiting.remove(0).lock());
                }
            }
        }
    }

    @Property(tries = 100, shrinking = ShrinkingMode.OFF)
    void theLockIsTakenForAsLongAsTheModelSays(@ForAll long seed) {
        // All tries share this object, but no state.
        new ReservationPropertyTest().play(new Random(seed));
    }

    private void play(Random chance) {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        sessions.add(log.open());
        sessions.add(log.open());
        for (int step = 0; step < STEPS; step++) {
            act(chance);
            if (chance.nextInt(20) == 0) {
                log.restart();
            }
            log.machine().overdueHolds(model.nowMillis, 9).forEach(log::apply);
            model.passOn();
            assertThat(log.machine().holdCount()).isEqualTo(model.isFree() ? 0 : 1);
            assertThat(log.machine().waiterCount()).isEqualTo(model.waiting.size());
            if (!model.isFree()) {
                Grant grant = grant();
                assertThat(grant.isReservation()).isEqualTo(model.holder == null);
                if (model.holder == null) {
                    assertThat(grant.deadlineMillis()).isEqualTo(model.reservedUntilMillis);
                } else {
                    assertThat(grant.claim().lock()).isEqualTo(model.holder);
                }
            }
        }
    }

    private Grant grant() {
        return log.machine().lock(K).orElseThrow().hold();
    }

    private void act(Random chance) {
        TestSession session = sessions.get(chance.nextInt(2));
        Grant grant = model.isFree() ? null : grant();
        switch (chance.nextInt(7)) {
            case 0, 1 -> {
                Request.Acquire acquire = session.acquire(chance.nextBoolean(), lock(chance));
                if (model.isFree()) {
                    model.take(acquire.lock());
                } else if (acquire.queue()) {
                    model.waiting.add(acquire);
                }
                log.apply(acquire);
                log.apply(acquire);
            }
            case 2 -> {
                long millis = chance.nextInt(400);
                model.nowMillis += millis;
                log.advanceMillis(millis);
                log.apply(new Command.Stamp());
            }
            case 3 -> {
                if (grant != null && model.holder != null) {
                    model.end(0, 0);
                    log.apply(
                            sessionOf(grant)
                                    .release("k", grant.claim().lock().owner(), grant.token()));
                }
            }
            case 4 -> {
                if (grant != null && model.holder != null) {
                    long secret = 1 + chance.nextInt(2);
                    long millis = 1 + chance.nextInt(500);
                    model.end(model.nowMillis + millis, secret);
                    log.apply(
                            sessionOf(grant)
                                    .detach(
                                            "k",
                                            grant.claim().lock().owner(),
                                            grant.token(),
                                            millis,
                                            secret));
                }
            }
            case 5 -> {
                if (grant != null) {
                    Request.TakeUp takeUp = session.takeUp(lock(chance), grant.token(), 1);
                    if (model.holder == null && model.secret == 1) {
                        model.take(takeUp.lock());
                    }
                    Outcome first = log.apply(takeUp);
                    assertThat(log.apply(takeUp)).isEqualTo(first);
                }
            }
            default -> {
                int at = chance.nextInt(2);
                TestSession ended = sessions.set(at, log.open());
                model.waiting.removeIf(waiter -> waiter.session().equals(ended.id()));
                if (grant != null && grant.claim().session().equals(ended.id())) {
                    model.end(0, 0);
                }
                log.apply(ended.close());
            }
        }
    }

    private TestSession sessionOf(Grant grant) {
        return sessions.stream()
                .filter(each -> each.id().equals(grant.claim().session()))
                .findFirst()
                .orElseThrow();
    }

    private LockRequest lock(Random chance) {
        lastOwner++;
        AcquireTerms terms = AcquireTerms.of(chance.nextInt(3) * 200L, List.of(), false);
        return new LockRequest(K, lastOwner, 0, "", LockMode.MUTEX, terms);
    }
}
