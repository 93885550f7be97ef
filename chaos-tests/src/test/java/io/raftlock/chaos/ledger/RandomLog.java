package io.raftlock.chaos.ledger;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Snapshot;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Draws a log in which a few sessions use all kinds of locks, several commands to an entry. */
public final class RandomLog {
    private static final int ENTRIES = 120;
    private static final long SECRET = 5;
    private static final LockName READ_WRITE = new LockName("rw");
    private static final LockName SEMAPHORE = new LockName("semaphore");
    private static final LockName LATCH = new LockName("latch");
    private static final List<LockName> MUTEXES =
            Stream.of("a", "b", "c", "d").map(LockName::new).toList();

    private final LogFixture log;
    private final Random random;
    private final List<SessionId> sessions = new ArrayList<>();
    private final List<Command> sent = new ArrayList<>();
    private long number;

    private RandomLog(LogFixture log, Random random) {
        this.log = log;
        this.random = random;
    }

    /** Fills an empty log. One in three changes to format 6 on the way, the others begin so. */
    public static void fill(LogFixture log, Random random) {
        new RandomLog(log, random).fill();
    }

    private void fill() {
        log.append(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        int upgrade = random.nextInt(3) == 0 ? random.nextInt(ENTRIES) : 0;
        for (int i = 0; i < ENTRIES; i++) {
            if (i == upgrade) {
                log.append(new Command.RaiseFormat(Snapshot.NESTING_FORMAT));
            }
            sessions.removeIf(session -> log.state().lastCommand(session).isEmpty());
            while (sessions.size() < 3) {
                sessions.add(log.open("C" + i));
            }
            if (random.nextInt(12) == 0) {
                log.newTerm();
            }
            log.stamp(10 + i * 10L);
            List<Command> batch = new ArrayList<>();
            for (int j = random.nextInt(5); j >= 0; j--) {
                batch.add(command(any(sessions)));
            }
            log.append(batch);
            sent.addAll(batch);
        }
    }

    private Command command(SessionId session) {
        number++;
        List<LockRecord> locks = log.state().snapshot().locks();
        List<Grant> holds = locks.stream().flatMap(lock -> lock.holds().stream()).toList();
        return switch (random.nextInt(20)) {
            case 0, 1, 2, 3, 4, 5, 6 ->
                    Command.of(
                            new Request.Acquire(
                                    session, number, 0, random.nextInt(8) > 0, request()));
            case 7, 8, 9, 10, 11, 12 ->
                    holds.isEmpty() ? new Command.Stamp() : onHold(session, any(holds));
            case 13 ->
                    Command.of(
                            new Request.CancelAcquire(
                                    session, number, 0, number - 1 - random.nextInt(9)));
            case 14, 15 ->
                    Command.of(
                            new Request.ResizeSemaphore(
                                    session,
                                    number,
                                    0,
                                    SEMAPHORE,
                                    1 + random.nextInt(5),
                                    lifetime()));
            case 16 ->
                    Command.of(
                            new Request.CountDown(
                                    session,
                                    number,
                                    0,
                                    LATCH,
                                    count(),
                                    random.nextInt(3),
                                    lifetime()));
            case 17 -> sent.isEmpty() ? new Command.Stamp() : any(sent);
            case 18 -> isFormat6() ? deletion(session) : new Command.Stamp();
            default ->
                    random.nextBoolean()
                            ? new Command.Stamp()
                            : new Command.ExpireSession(
                                    session, log.state().lastCommand(session).orElseThrow());
        };
    }

    private Command onHold(SessionId session, Grant hold) {
        Claim claim = hold.claim();
        LockName name = claim.name();
        long owner = claim.lock().owner();
        int choice = random.nextInt(8);
        if (choice == 0) {
            return new Command.ExpireHold(name, hold.token());
        }
        if (hold.isReservation()) {
            LockRequest wanted = request(name, LockMode.MUTEX, List.of());
            return Command.of(new Request.TakeUp(session, number, 0, wanted, hold.token(), SECRET));
        }
        return switch (choice) {
            case 1, 2 ->
                    Command.of(
                            new Request.CancelAcquire(claim.session(), number, 0, claim.number()));
            case 3, 4 ->
                    Command.of(
                            new Request.DetachHold(
                                    claim.session(),
                                    number,
                                    0,
                                    name,
                                    owner,
                                    hold.token(),
                                    90,
                                    SECRET));
            default ->
                    Command.of(
                            new Request.Release(
                                    claim.session(), number, 0, name, owner, hold.token()));
        };
    }

    private Command deletion(SessionId session) {
        return switch (random.nextInt(4)) {
            case 0 ->
                    Command.of(new Request.Delete(session, number, 0, LATCH, LockMode.Kind.LATCH));
            case 1 ->
                    Command.of(
                            new Request.Delete(
                                    session, number, 0, SEMAPHORE, LockMode.Kind.SEMAPHORE));
            case 2 -> new Command.ForceDelete(any(List.of(LATCH, SEMAPHORE)));
            default -> new Command.ForceDelete(any(MUTEXES));
        };
    }

    private LockRequest request() {
        List<LockName> mutexes = new ArrayList<>(MUTEXES);
        Collections.shuffle(mutexes, random);
        return switch (random.nextInt(10)) {
            case 0, 1 ->
                    request(READ_WRITE, any(List.of(LockMode.READ, LockMode.WRITE)), List.of());
            case 2, 3 ->
                    request(
                            SEMAPHORE,
                            LockMode.semaphore(1 + random.nextInt(3), count()),
                            List.of());
            case 4 -> request(LATCH, LockMode.latch(count()), List.of());
            case 5, 6 ->
                    request(
                            mutexes.get(0),
                            LockMode.MUTEX,
                            mutexes.subList(1, 2 + random.nextInt(2)));
            default -> request(mutexes.get(0), LockMode.MUTEX, List.of());
        };
    }

    private LockRequest request(LockName name, LockMode mode, List<LockName> others) {
        boolean hasMinHold =
                mode.equals(LockMode.MUTEX) && others.isEmpty() && random.nextInt(3) == 0;
        return new LockRequest(
                name,
                1 + random.nextInt(2),
                random.nextInt(2) * 60L,
                Long.toString(number),
                mode,
                AcquireTerms.of(hasMinHold ? 50 : 0, others, random.nextBoolean()));
    }

    /** Returns the number that a client declares for a latch or a semaphore. */
    private int count() {
        return isFormat6() && random.nextInt(4) == 0 ? 4 : 3;
    }

    private long lifetime() {
        return isFormat6() ? random.nextInt(2) * 40L : 0;
    }

    private boolean isFormat6() {
        return log.state().format() >= Snapshot.LIFETIMES_FORMAT;
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
