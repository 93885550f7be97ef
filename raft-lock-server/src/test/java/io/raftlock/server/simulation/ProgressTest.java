package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.Effort;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LatchRecord;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** No mix of kinds, resizes and sets leaves a waiter behind. */
class ProgressTest {
    private static final int MOST_ROUNDS = 2_000;
    private static final int MOST_STEPS = 100_000;

    @Test
    void everyWaitEnds() {
        for (long seed = 1; seed <= Long.getLong("simulation.logs", Effort.scale(300)); seed++) {
            whenAllHoldersReleaseEveryWaiterIsGrantedOrRefused(seed);
        }
    }

    @Test
    void orderedCallersAndSetsFinish() {
        for (long seed = 1; seed <= Long.getLong("simulation.logs", Effort.scale(300)); seed++) {
            callersThatLockInOrderFinishBesideSetsAndSoDoTheSets(seed);
        }
    }

    @Test
    void noSetStarves() {
        for (long seed = 1; seed <= 50; seed++) {
            aSetIsGrantedBesideGrantsThatOverlapForEver(seed);
        }
    }

    void whenAllHoldersReleaseEveryWaiterIsGrantedOrRefused(long seed) {
        LockStateMachine machine = new LockStateMachine(Snapshot.EMPTY, RandomLog.TINY);
        RandomLog log = new RandomLog(seed, machine);
        boolean isUpgraded = seed % 3 == 0;
        apply(
                machine,
                0,
                new Command.RaiseFormat(isUpgraded ? Snapshot.RECALLS_FORMAT : Formats.NEWEST));
        for (int entry = 0; entry < 20 + seed % 100; entry++) {
            machine.apply(machine.appliedIndex() + 1, log.next());
        }
        apply(machine, 0, new Command.RaiseFormat(Formats.NEWEST));
        long number = 1_000_000;
        for (int round = 0; round < MOST_ROUNDS && !waiters(machine).isEmpty(); round++) {
            for (Grant hold :
                    machine.snapshot().locks().stream()
                            .flatMap(lock -> lock.holds().stream())
                            .toList()) {
                Claim claim = hold.claim();
                number++;
                apply(
                        machine,
                        100,
                        hold.isReservation()
                                ? new Command.ExpireHold(claim.name(), hold.token())
                                : Command.of(
                                        new Request.Release(
                                                claim.session(),
                                                number,
                                                number - 1,
                                                claim.name(),
                                                claim.lock().owner(),
                                                hold.token())));
            }
            stampIfDue(machine, 100);
        }
        assertThat(waiters(machine)).as("seed %d", seed).isEmpty();
    }

    /** Returns all waiters but those of latches that are closed. */
    private static List<Claim> waiters(LockStateMachine machine) {
        Snapshot state = machine.snapshot();
        List<LockName> open =
                state.latches().stream()
                        .filter(latch -> latch.remaining() == 0)
                        .map(LatchRecord::name)
                        .toList();
        return state.locks().stream()
                .filter(
                        lock ->
                                lock.mode().kind() != LockMode.Kind.LATCH
                                        || open.contains(lock.name()))
                .flatMap(lock -> lock.waiters().stream())
                .toList();
    }

    /** The others go on and on until each has done some tasks, so nobody finishes by default. */
    void callersThatLockInOrderFinishBesideSetsAndSoDoTheSets(long seed) {
        Random chance = new Random(seed);
        LockStateMachine machine = new LockStateMachine();
        apply(machine, 0, new Command.RaiseFormat(Formats.NEWEST));
        List<OrderedCaller.Client> clients = new ArrayList<>();
        for (int at = 0; at <= seed % 3; at++) {
            clients.add(new OrderedCaller.Client(open(machine, at)));
        }
        boolean isInNameOrder = seed % 2 == 0;
        List<OrderedCaller> callers = new ArrayList<>();
        for (int at = 0; at < 8; at++) {
            callers.add(
                    new OrderedCaller(
                            clients.get(chance.nextInt(clients.size())),
                            chance,
                            at % 3 == 0,
                            isInNameOrder));
        }
        for (int step = 0;
                step < MOST_STEPS && callers.stream().anyMatch(caller -> caller.finished() < 5);
                step++) {
            Optional<Command> command = callers.get(chance.nextInt(callers.size())).next(machine);
            if (command.isPresent()) {
                assertThat(apply(machine, 1, command.get()))
                        .as("seed %d: %s", seed, command)
                        .isNotInstanceOf(Outcome.Refused.class);
            } else if (callers.stream().allMatch(caller -> caller.isWaiting(machine))) {
                assertThat(isInNameOrder).as("seed %d: all wait for a pause", seed).isFalse();
                stampIfDue(machine, 250);
            }
        }
        assertThat(callers).as("seed %d", seed).allMatch(caller -> caller.finished() >= 5);
        assertThat(machine.clockMillis()).as("seed %d", seed).isLessThan(60_000);
    }

    /** One session takes each lock of the set again as soon as its lease is over. */
    void aSetIsGrantedBesideGrantsThatOverlapForEver(long seed) {
        aSetIsGrantedBesideLeases(seed, 1);
    }

    @Test
    void theWaitOfASetGrowsOnlyInProportionToTheHolds() {
        for (long seed = 1; seed <= 50; seed++) {
            aSetIsGrantedBesideLeases(seed, 100);
        }
    }

    private void aSetIsGrantedBesideLeases(long seed, long scale) {
        Random chance = new Random(seed);
        LockStateMachine machine = new LockStateMachine();
        apply(machine, 0, new Command.RaiseFormat(Formats.NEWEST));
        SessionId busy = open(machine, 1);
        SessionId patient = open(machine, 2);
        List<LockName> names =
                IntStream.range(0, 2 + chance.nextInt(6))
                        .mapToObj(at -> new LockName("l" + at))
                        .toList();
        LockRequest set =
                new LockRequest(
                        names.get(0),
                        1,
                        0,
                        "",
                        LockMode.MUTEX,
                        AcquireTerms.of(0, names.subList(1, names.size()), true));
        long[] numbers = new long[names.size()];
        long number = 0;
        while (machine.clockMillis() < 60_000 * scale
                && !(machine.claimState(patient, 1) instanceof ClaimState.Holding)) {
            for (int at = 0; at < numbers.length; at++) {
                if (machine.claimState(busy, numbers[at]) instanceof ClaimState.Gone) {
                    numbers[at] = ++number;
                    LockRequest lease =
                            new LockRequest(
                                    names.get(at),
                                    number,
                                    (500 + chance.nextInt(1_500)) * scale,
                                    "");
                    apply(
                            machine,
                            0,
                            Command.of(new Request.Acquire(busy, number, number - 1, true, lease)));
                }
            }
            // After the first time, this is a retry.
            apply(machine, 0, Command.of(new Request.Acquire(patient, 1, 0, true, set)));
            apply(machine, 10 * scale, new Command.Stamp());
            machine.overdueHolds(machine.clockMillis(), 1)
                    .forEach(expiry -> apply(machine, 0, expiry));
        }
        assertThat(machine.claimState(patient, 1))
                .as("seed %d", seed)
                .isInstanceOf(ClaimState.Holding.class);
    }

    private static SessionId open(LockStateMachine machine, int secret) {
        Command open =
                new Command.OpenSession(
                        new SessionSecret(1, secret), 10_000, new ClientMetadata("", "", 1));
        return ((Outcome.SessionOpened) apply(machine, 0, open)).session();
    }

    /** Lets time pass, with a stamp only if the leader would propose one. */
    private static void stampIfDue(LockStateMachine machine, long millis) {
        if (machine.hasDeferredWork(machine.clockMillis() + millis)) {
            apply(machine, millis, new Command.Stamp());
        }
    }

    private static Outcome apply(LockStateMachine machine, long afterMillis, Command command) {
        Entry entry = new Entry(machine.clockMillis() + afterMillis, List.of(command));
        return machine.apply(machine.appliedIndex() + 1, entry).outcomes().get(0);
    }
}
