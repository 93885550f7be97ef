package io.raftlock.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.mutation.SourceChange;
import io.raftlock.server.lock.AccessPropertyTest;
import io.raftlock.server.lock.LockSetPropertyTest;
import io.raftlock.server.lock.ReservationPropertyTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Bugs of sets, reservations and users, which the property tests of these have to find. */
class PlantedKindBugsTest {
    private static final int RUNS = 100;

    enum Bug {
        A_SET_IS_GRANTED_THOUGH_ONE_OF_ITS_LOCKS_IS_TAKEN(
                "lock/Locks", "!isNextElsewhere(next, current.name())", "false"),
        A_SET_IS_OVERTAKEN_ON_ITS_FREE_LOCKS("lock/Lock", "(waiterCount() == 0 ||", "(true ||"),
        A_SNAPSHOT_COUNTS_A_SET_ONCE_FOR_EACH_LOCK(
                "lock/Locks", "return claim.name().equals(lockName);", "return true;"),

        A_SHORTEST_HOLD_ENDS_WITH_THE_RELEASE(
                "lock/Grant", "minEndMillis() > clockMillis", "false"),
        A_DETACHED_HOLD_ENDS_BEFORE_THE_SHORTEST_HOLD(
                "lock/ReservationCommands",
                "Math.max(hold.minEndMillis(), clockMillis + reservedMillis)",
                "clockMillis + reservedMillis"),
        ANYBODY_CAN_TAKE_UP_A_DETACHED_HOLD(
                "lock/ReservationCommands",
                "locks.findHold(request.name(), reservationOwner, reservedToken(takeUp))",
                "java.util.Optional.ofNullable(locks.find(request.name())).map(Lock::oldestGrant).filter(hold -> hold.isReservation() && hold.token() == takeUp.token()).orElse(null)"),
        A_RIGHT_IS_CHECKED_AGAINST_AN_OLD_STATE(
                "lock/Access", "byId.put(user.id(), user);", "byId.putIfAbsent(user.id(), user);"),
        A_WAIT_OUTLIVES_ITS_RIGHT(
                "lock/SessionEndings",
                "claims.denyWaits(position,",
                "if (false) claims.denyWaits(position,"),
        A_RIGHT_FOR_SOME_LOCKS_IS_ONE_FOR_ALL(
                "lock/User", "allows(action, lock)", "prefix() != null");

        private final SourceChange change;

        Bug(String file, String before, String after) {
            change = new SourceChange(file, before, after);
        }

        SourceChange change() {
            return change;
        }
    }

    /** The bugs that CI searches for: one for each property test. */
    static Set<Bug> sample() {
        return EnumSet.of(
                Bug.A_SET_IS_OVERTAKEN_ON_ITS_FREE_LOCKS,
                Bug.A_SHORTEST_HOLD_ENDS_WITH_THE_RELEASE,
                Bug.A_RIGHT_FOR_SOME_LOCKS_IS_ONE_FOR_ALL);
    }

    static Set<Bug> others() {
        return EnumSet.complementOf(EnumSet.copyOf(sample()));
    }

    @ParameterizedTest
    @MethodSource("others")
    @Tag("long")
    void everyOtherBugIsFound(Bug bug) throws Exception {
        aPlantedBugIsFound(bug);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void aPlantedBugIsFound(Bug bug) throws Exception {
        MutatedServer server = MutatedServer.with(List.of(bug.change));
        Optional<String> found = Optional.empty();
        for (int seed = 1; seed <= RUNS && found.isEmpty(); seed++) {
            found = server.run(LockSetPropertyTest.class, "allLocksOfASetAreHeldOrNone", seed);
            if (found.isEmpty()) {
                found =
                        server.run(
                                ReservationPropertyTest.class,
                                "theLockIsTakenForAsLongAsTheModelSays",
                                seed);
            }
            if (found.isEmpty()) {
                found =
                        server.run(
                                AccessPropertyTest.class, "whoMayDoWhatIsWhatWasGrantedLast", seed);
            }
        }
        assertThat(found).isPresent();
    }
}
