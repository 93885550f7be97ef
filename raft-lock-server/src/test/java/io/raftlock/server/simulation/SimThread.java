package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.simulation.Simulation.DetachedHold;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** One thread of a client: locks, holds, extends, unlocks or detaches, and begins again. */
final class SimThread {
    private enum Stage {
        IDLE,
        ASKED,
        QUEUED,
        HOLDING,
        /** The lock stays with the client, and is not in use. */
        CACHED,
        EXTENDING,
        ENDING
    }

    private static final Set<ErrorCode> REFUSALS =
            Set.of(
                    ErrorCode.NOT_AVAILABLE,
                    ErrorCode.ALREADY_HELD,
                    ErrorCode.UPGRADE_NOT_ALLOWED,
                    ErrorCode.WRONG_KIND,
                    ErrorCode.LIMIT_REACHED,
                    ErrorCode.TOO_MANY_PERMITS,
                    ErrorCode.NOT_HOLDER);

    private final SimSession session;
    private final Chance chance;
    private final Schedule.Workload workload;
    private final long owner;

    /** Upgrades and downgrades read-write locks of this one; null in schedules of mutexes. */
    private SimThread twin;

    private Stage stage = Stage.IDLE;
    private LockRequest lock;
    private SimHold hold;
    private long number;
    private long token;
    private long deadlineMillis;

    /** When an extended hold may end, by the client's clock, while the answer is not there. */
    private long earliestEndNanos;

    SimThread(SimSession session, long owner) {
        this.session = session;
        this.owner = owner;
        chance = session.client().chance;
        workload = session.client().simulation.workload();
    }

    /** Returns another thread whose requests have the same owner. */
    SimThread withSameOwner() {
        twin = new SimThread(session, owner);
        twin.twin = this;
        return twin;
    }

    List<LockName> names() {
        return lock.names();
    }

    /** Returns one of the names. Each stands for all of them. */
    private LockName anyName() {
        return lock.isSet() ? chance.oneOf(lock.names()) : lock.name();
    }

    long number() {
        return number;
    }

    boolean isIdle() {
        return stage == Stage.IDLE;
    }

    /** Whether it was told to wait, so that only a push or a keep-alive can tell it more. */
    boolean isQueued() {
        return stage == Stage.QUEUED;
    }

    boolean believesToHold() {
        boolean isHeld =
                stage == Stage.HOLDING
                        || stage == Stage.CACHED
                        || stage == Stage.EXTENDING && session.client().now() < earliestEndNanos;
        return isHeld
                && (deadlineMillis == 0 || session.isBefore(deadlineMillis))
                && !hold.isTakenAway();
    }

    /** Whether the log has granted what it waits for. */
    boolean isGranted(History history) {
        return history.isHeldBy(lock.name(), session.id(), number);
    }

    boolean isReallyHeld(History history) {
        for (LockName name : lock.names()) {
            if (!history.isHeldBy(name, session.id(), number, token)) {
                return false;
            }
        }
        return true;
    }

    void start() {
        session.client().timeline.inMillis(chance.between(0, 60), this::act);
    }

    private void act() {
        if (session.client().isDead()) {
            return;
        }
        // Callers take cached locks by themselves, before anybody else may have looked at the
        // lease.
        if (stage == Stage.CACHED && wantsToKeep() && hold.take(token)) {
            stage = Stage.HOLDING;
        }
        if (session.isOver()) {
            return;
        }
        switch (stage) {
            case IDLE -> begin();
            case ASKED, QUEUED -> perhapsGiveUp();
            case HOLDING -> useOrRelease();
            case CACHED -> giveBack();
            case EXTENDING, ENDING -> {}
        }
        session.client().timeline.inMillis(pauseMillis(), this::act);
    }

    private long pauseMillis() {
        if (session.isLeisurely() && !session.client().isFinishing()) {
            return chance.between(100, 15_000);
        }
        if (stage == Stage.CACHED && chance.percent(4)) {
            return chance.between(0, 8_000);
        }
        return chance.percent(2) ? chance.between(0, 1_500) : chance.between(1, 40);
    }

    private void begin() {
        if (session.client().isFinishing()) {
            return;
        }
        if (workload == Schedule.Workload.COUNTS && chance.percent(40)) {
            count();
            return;
        }
        List<DetachedHold> detached = session.client().simulation.detachedHolds();
        if (!detached.isEmpty() && chance.percent(30)) {
            takeUp(chance.oneOf(detached));
        } else {
            acquire();
        }
    }

    private void acquire() {
        stage = Stage.ASKED;
        lock = chooseLock();
        long answered = session.answeredUpTo();
        number = session.nextNumber();
        claim(new Request.Acquire(session.id(), number, answered, chance.percent(80), lock));
    }

    private void claim(Request.Numbered command) {
        hold = new SimHold(session, new Claim(session.id(), number, lock));
        session.askForTokens(command, done -> acquireAnswered(command.number(), done));
    }

    /** Counts a latch down, or changes the permits of a semaphore. */
    private void count() {
        stage = Stage.ENDING;
        SimLock any = chance.oneOf(session.client().locks()).at(session.client().now());
        long answered = session.answeredUpTo();
        number = session.nextNumber();
        Request.Numbered command =
                any.kind() == LockMode.Kind.LATCH
                        ? new Request.CountDown(
                                session.id(),
                                number,
                                answered,
                                any.name(),
                                any.limit(),
                                (int) chance.between(0, 3))
                        : new Request.ResizeSemaphore(
                                session.id(),
                                number,
                                answered,
                                any.name(),
                                (int) chance.between(1, 5));
        session.ask(command, outcome -> stage = Stage.IDLE);
    }

    private LockRequest chooseLock() {
        if (twin != null && twin.holdsReadWriteLock() && chance.percent(50)) {
            LockMode mode = twin.lock.mode().equals(LockMode.READ) ? LockMode.WRITE : LockMode.READ;
            return new LockRequest(twin.lock.name(), owner, maxHoldMillis(), "", mode);
        }
        List<SimLock> locks = session.client().locks();
        SimLock any = chance.oneOf(locks).at(session.client().now());
        if (workload == Schedule.Workload.CACHED_LOCKS && chance.percent(70)) {
            return new LockRequest(any.name(), owner, 0, "").withCaching(true, List.of());
        }
        LockMode mode = any.mode(chance);
        long maxHoldMillis = maxHoldMillis();
        AcquireTerms terms =
                workload.hasReservations()
                        ? any.terms(chance, locks, maxHoldMillis)
                        : AcquireTerms.NONE;
        return new LockRequest(any.name(), owner, maxHoldMillis, "", mode, terms);
    }

    private long maxHoldMillis() {
        return chance.percent(30) ? chance.between(100, 3_000) : 0;
    }

    private void takeUp(DetachedHold detached) {
        stage = Stage.ASKED;
        lock = new LockRequest(detached.name(), owner, maxHoldMillis(), "");
        lock = detached.token() % 3 == 0 ? lock : lock.keepingMinHold();
        long answered = session.answeredUpTo();
        number = session.nextNumber();
        claim(
                new Request.TakeUp(
                        session.id(), number, answered, lock, detached.token(), detached.secret()));
    }

    private boolean holdsReadWriteLock() {
        return stage == Stage.HOLDING && lock.mode().kind() == LockMode.Kind.READ_WRITE;
    }

    private void acquireAnswered(long asked, Reply.Done done) {
        Outcome outcome = done.outcome();
        if (asked != number || stage != Stage.ASKED) {
            return;
        }
        if (outcome instanceof Outcome.Granted granted) {
            granted(asked, granted.token(), granted.deadlineMillis(), done.spare());
        } else if (outcome instanceof Outcome.Queued) {
            stage = Stage.QUEUED;
        } else {
            require(
                    outcome instanceof Outcome.Refused refused
                            && (REFUSALS.contains(refused.code())
                                    || refused.code() == ErrorCode.CANCELLED && hold.isForced()),
                    "an acquire that nobody cancelled is answered %s",
                    outcome);
            stage = Stage.IDLE;
        }
    }

    void granted(long asked, long newToken, long newDeadlineMillis, SpareTokens spare) {
        if (asked == number && (stage == Stage.ASKED || stage == Stage.QUEUED)) {
            session.settle(number);
            token = newToken;
            hold.add(spare);
            deadlineMillis = newDeadlineMillis;
            stage = Stage.HOLDING;
        }
    }

    /** A keep-alive says what has become of the acquires that wait. */
    void learn(Map<Long, ClaimState> pending) {
        if (stage != Stage.QUEUED || !pending.containsKey(number)) {
            return;
        }
        ClaimState state = pending.get(number);
        if (state instanceof ClaimState.Holding holding) {
            granted(
                    number,
                    holding.hold().token(),
                    holding.hold().deadlineMillis(),
                    SpareTokens.NONE);
        } else if (state instanceof ClaimState.Gone) {
            stage = Stage.IDLE; // was refused, or granted and its lease has run out since
        }
    }

    void recalled(Recall recall) {
        if (recall.number() == number) {
            hold.recalled(recall);
            if (stage == Stage.CACHED) {
                giveBack();
            }
        }
    }

    private boolean wantsToKeep() {
        return !session.client().isFinishing() && chance.percent(93);
    }

    /** Nobody waits for this release, so the owner's next acquire can overtake it. */
    private void giveBack() {
        if (chance.percent(40)) {
            hold.renew(token); // the last take has just asked, so both can be in one entry
        }
        stage = Stage.IDLE;
        session.ask(
                release(),
                outcome ->
                        require(
                                outcome instanceof Outcome.Released,
                                "the release of a cached lock is answered %s",
                                outcome));
    }

    private void perhapsGiveUp() {
        if (chance.percent(6)) {
            session.settle(number);
            cancel();
        }
    }

    private void useOrRelease() {
        if (!chance.percent(45)) {
            return;
        }
        if (hold.isCached() && wantsToKeep()) {
            stage = Stage.CACHED;
        } else if (chance.percent(5)) {
            cancel();
        } else if (canExtend() && chance.percent(30)) {
            extend();
        } else if (canDetach() && chance.percent(40)) {
            detach();
        } else {
            end(release());
        }
    }

    /** A hold with a shortest time is not extended, as that could end it before. */
    private boolean canExtend() {
        return workload != Schedule.Workload.MUTEXES
                && lock.terms().minHoldMillis() == 0
                && !session.client().isFinishing();
    }

    private boolean canDetach() {
        return workload.hasReservations() && !lock.isSet() && !session.client().isFinishing();
    }

    private void extend() {
        boolean believed = believesToHold();
        stage = Stage.EXTENDING;
        hold.evict();
        long held = number;
        long answered = session.answeredUpTo();
        long holdMillis = chance.between(20, 2_000);
        earliestEndNanos = session.earliestEndNanos(holdMillis);
        session.ask(
                new Request.ExtendHold(
                        session.id(),
                        session.nextNumber(),
                        answered,
                        anyName(),
                        owner,
                        token,
                        holdMillis),
                outcome -> extendAnswered(held, believed, outcome));
    }

    private void extendAnswered(long held, boolean believed, Outcome outcome) {
        require(held == number && stage == Stage.EXTENDING, "a thread does one thing at a time");
        if (outcome instanceof Outcome.Granted granted) {
            deadlineMillis = granted.deadlineMillis();
            stage = Stage.HOLDING;
        } else {
            require(
                    !believed || deadlineMillis != 0 || hold.isForced(),
                    "a hold is not extended: %s",
                    outcome);
            stage = Stage.IDLE;
        }
    }

    private Request.Release release() {
        long answered = session.answeredUpTo();
        return new Request.Release(
                session.id(), session.nextNumber(), answered, anyName(), owner, token);
    }

    private void detach() {
        DetachedHold detached = new DetachedHold(lock.name(), token, chance.number() | 1);
        session.client()
                .simulation
                .detached(detached); // others may hear of it before the cluster does
        long answered = session.answeredUpTo();
        end(
                new Request.DetachHold(
                        session.id(),
                        session.nextNumber(),
                        answered,
                        detached.name(),
                        owner,
                        token,
                        chance.between(50, 3_000),
                        detached.secret()));
    }

    private void end(Request.Numbered command) {
        boolean believed = believesToHold();
        stage = Stage.ENDING;
        long held = number;
        session.ask(command, outcome -> endAnswered(held, believed, outcome));
    }

    private void endAnswered(long held, boolean believed, Outcome outcome) {
        require(
                !(outcome instanceof Outcome.Refused)
                        || !believed
                        || deadlineMillis != 0
                        || hold.isForced(),
                "the end of a hold is answered %s",
                outcome);
        require(held == number && stage == Stage.ENDING, "a thread does one thing at a time");
        stage = Stage.IDLE;
        if (outcome instanceof Outcome.Refused && hold.isForced()) {
            // A hold that could not be detached still stands.
            cancel();
        }
    }

    private void cancel() {
        stage = Stage.ENDING;
        // The acquire counts as answered from here on only if its answer was seen: until the
        // cancel is answered, the request may still be on its way.
        long answered = Math.min(session.answeredUpTo(), number - 1);
        session.ask(
                new Request.CancelAcquire(session.id(), session.nextNumber(), answered, number),
                outcome -> {
                    require(outcome instanceof Outcome.Cancelled, "a cancel said %s", outcome);
                    stage = Stage.IDLE;
                });
    }

    @Override
    public String toString() {
        return "thread %d of session %s with token %d".formatted(owner, session.id(), token);
    }
}
