package io.raftlock.server.simulation;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * A caller that can never cause a deadlock: each of its requests is for locks after all that it
 * holds. It is a thread, or uses grants, each of which has an owner of its own.
 */
final class OrderedCaller {
    private static final int LOCKS = 7;
    private static final int READ_WRITE_LOCK = 2;
    private static final int SEMAPHORE = 4;

    /** A session, which numbers requests and owners. */
    static final class Client {
        private final SessionId session;
        private long lastNumber;

        Client(SessionId session) {
            this.session = session;
        }
    }

    private final Client client;
    private final Random chance;
    private final boolean takesSets;
    private final boolean isTimed;
    private final boolean isInNameOrder;

    /** Its owner if it is a thread, otherwise 0. */
    private final long thread;

    private final ArrayDeque<List<Integer>> toAcquire = new ArrayDeque<>();
    private final ArrayDeque<Long> acquired = new ArrayDeque<>();
    private int tasksBegun;

    OrderedCaller(Client client, Random chance, boolean takesSets, boolean isInNameOrder) {
        this.isInNameOrder = isInNameOrder;
        this.client = client;
        this.chance = chance;
        this.takesSets = takesSets;
        isTimed = chance.nextInt(4) == 0;
        thread = chance.nextBoolean() ? ++client.lastNumber : 0;
    }

    int finished() {
        return tasksBegun - 1;
    }

    boolean isWaiting(LockStateMachine machine) {
        return !acquired.isEmpty()
                && machine.claimState(client.session, acquired.getLast())
                        instanceof ClaimState.Waiting;
    }

    /** Returns its next request, or empty while it waits. */
    Optional<Command> next(LockStateMachine machine) {
        if (isWaiting(machine)) {
            return Optional.empty();
        }
        if (toAcquire.isEmpty() && acquired.isEmpty()) {
            planTask();
        }
        long number = ++client.lastNumber;
        // Hand over hand, an earlier lock may be released before the last is acquired.
        if (toAcquire.isEmpty() || (acquired.size() > 1 && chance.nextBoolean())) {
            long ending =
                    toAcquire.isEmpty() && chance.nextBoolean()
                            ? acquired.removeLast()
                            : acquired.remove();
            Grant hold = ((ClaimState.Holding) machine.claimState(client.session, ending)).hold();
            return Optional.of(
                    Command.of(
                            new Request.Release(
                                    client.session,
                                    number,
                                    number - 1,
                                    hold.claim().name(),
                                    hold.claim().lock().owner(),
                                    hold.token())));
        }
        acquired.add(number);
        LockRequest request = request(toAcquire.remove(), thread == 0 ? number : thread);
        return Optional.of(
                Command.of(
                        new Request.Acquire(
                                client.session,
                                number,
                                number - 1,
                                true,
                                isTimed ? request : request.untimed())));
    }

    private void planTask() {
        tasksBegun++;
        List<Integer> set = new ArrayList<>();
        int setFrom = takesSets ? chance.nextInt(2) * chance.nextInt(4) : LOCKS;
        for (int lock = 0; lock < LOCKS; lock++) {
            if (lock < LOCKS - 1 && chance.nextBoolean()) {
                continue;
            }
            if (lock >= setFrom && lock != READ_WRITE_LOCK && lock != SEMAPHORE) {
                set.add(lock);
            } else if (lock < setFrom
                    && (lock < LOCKS - 1 || toAcquire.isEmpty() || chance.nextBoolean())) {
                toAcquire.add(List.of(lock));
            }
        }
        if (!set.isEmpty()) {
            Collections.shuffle(set, chance);
            toAcquire.add(set);
        }
    }

    private LockRequest request(List<Integer> locks, long owner) {
        int step = isInNameOrder ? 1 : 3;
        List<LockName> names =
                locks.stream().map(lock -> new LockName("l" + lock * step % LOCKS)).toList();
        LockMode mode =
                switch (locks.get(0)) {
                    case READ_WRITE_LOCK -> chance.nextBoolean() ? LockMode.READ : LockMode.WRITE;
                    case SEMAPHORE -> LockMode.semaphore(1 + chance.nextInt(2), 3);
                    default -> LockMode.MUTEX;
                };
        return new LockRequest(
                names.get(0),
                owner,
                0,
                "",
                mode,
                AcquireTerms.of(0, names.subList(1, names.size()), false));
    }
}
