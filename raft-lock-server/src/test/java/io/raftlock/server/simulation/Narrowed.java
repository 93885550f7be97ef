package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Fault.Kind.CUT_OFF;
import static io.raftlock.server.simulation.Fault.Kind.ELECT;
import static io.raftlock.server.simulation.Fault.Kind.ISOLATE;
import static io.raftlock.server.simulation.Fault.Kind.KILL_CLIENT;
import static io.raftlock.server.simulation.Fault.Kind.LAG;
import static io.raftlock.server.simulation.Fault.Kind.LOSSY;
import static io.raftlock.server.simulation.Fault.Kind.PAUSE;
import static io.raftlock.server.simulation.Fault.Kind.REFOUND;
import static io.raftlock.server.simulation.Fault.Kind.REFUSE;
import static io.raftlock.server.simulation.Fault.Kind.RESET;
import static io.raftlock.server.simulation.Fault.Kind.SNAPSHOT;
import static io.raftlock.server.simulation.Fault.Kind.STALL;
import static io.raftlock.server.simulation.Fault.Kind.WITHDRAW;

import io.raftlock.harness.mutation.Mutation;
import io.raftlock.server.simulation.Schedule.Workload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Schedules in which a certain kind of bug shows soon, where in any schedule it would be rare. Each
 * repeats a few faults, each time at a random target.
 */
enum Narrowed {
    MUTEXES(Workload.MUTEXES, 3, mixed()),
    SHARED_LOCKS(Workload.SHARED_LOCKS, 2, mixed()),
    SETS_AND_RESERVATIONS(Workload.SETS_AND_RESERVATIONS, 4, mixed()),
    COUNTS(Workload.COUNTS, 2, mixed()),
    CACHED_LOCKS(Workload.CACHED_LOCKS, 4, mixed()),
    THREADS(Workload.THREADS, 1, shortStalls()),
    HAND_OFFS(Workload.HAND_OFFS, 2, mixed()),

    /** Clients hand off locks that few others want, and lose their sessions in between. */
    HAND_OFFS_AND_CUT_OFF(Workload.HAND_OFFS, 8, fault(CUT_OFF, 1_500, 4_000)),

    /** Clients cache many locks in calm times, and lose their sessions in between. */
    CACHED_AND_CUT_OFF(Workload.CACHED_LOCKS, 12, fault(CUT_OFF, 1_500, 4_000)),

    /** A waiter is granted its lock and forced to release it while it has no connection. */
    LOST_PUSHES(Workload.CACHED_LOCKS, 1, fault(CUT_OFF, 1_500, 1_000), fault(RESET, 0, 0)),

    /** Answers come late, and then none. */
    LOSSES(Workload.MUTEXES, 6, fault(LOSSY, 0, 2_000), fault(CUT_OFF, 2_000, 3_000)),

    /** A session expires while its last command is under way. */
    STALLS(Workload.MUTEXES, 6, fault(STALL, 3_000, 2_800), fault(KILL_CLIENT, 200, 0)),

    /** What is decided takes effect late, maybe under the next leader. */
    STALLS_AND_ELECTIONS(
            Workload.MUTEXES,
            6,
            fault(STALL, 800, 2_500),
            fault(KILL_CLIENT, 200, 0),
            fault(ELECT, 2_200, 0)),

    /** Holds are granted and run out while the end of an earlier one is under way. */
    SHORT_STALLS(Workload.MUTEXES, 2, shortStalls()),

    /** Acquires share entries with their cancels. */
    CACHED_AND_STALLED(Workload.CACHED_LOCKS, 3, shortStalls()),

    /** Leaders do not learn for as long as a session lives that others lead. */
    DEPOSED_UNAWARES(Workload.MUTEXES, 6, fault(ELECT, 4_000, 0), fault(ISOLATE, 1_000, 8_000)),

    /** A release is refused for overload, and later requests are not. */
    OVERLOAD(
            Workload.THREADS,
            3,
            Collections.nCopies(6, fault(REFUSE, 300, 150)).toArray(Fault[]::new)),

    /** Clients search for their leader, and one endpoint leads to another cluster. */
    FOREIGN_NODE(Workload.MUTEXES, 3, fault(Fault.Kind.BLACKOUT, 2_000, 1_000)),

    /** Relayed requests are delayed, while one node leads in term after term. */
    RELAYS(
            Workload.MUTEXES,
            3,
            fault(ELECT, 1_000, 0),
            fault(LOSSY, 500, 300),
            fault(ELECT, 100, 0),
            fault(ELECT, 100, 0),
            fault(ISOLATE, 1_000, 1_800)),

    /** Leaders change while releases that they have acted on are uncommitted. */
    LOST_RELEASES(Workload.HOT_LOCKS, 2, lostReleases()),
    LOST_RELEASES_AND_FLOORS(Workload.HOT_AND_MIXED, 2, lostReleases()),
    /** As above, and a client that has released cannot tell the next leader. */
    LOST_RELEASES_AND_CLIENTS(Workload.HOT_LOCKS, 1, lostClients()),
    LOST_CLIENTS_AND_FLOORS(Workload.HOT_AND_MIXED, 1, lostClients()),
    /** Grants reach a client long after they were sent. */
    LATE_GRANTS(
            Workload.HOT_LOCKS,
            1,
            fault(Fault.Kind.PAUSE_CLIENT, 1_000, 2_500),
            fault(LOSSY, 500, 1_000)),
    PAUSES(Workload.MUTEXES, 3, fault(PAUSE, 2_000, 2_000)),

    /** A session is opened while the change of its user is under way. */
    WITHDRAWALS(
            Workload.MUTEXES,
            3,
            fault(STALL, 1_000, 300),
            fault(WITHDRAW, 0, 0),
            fault(KILL_CLIENT, 0, 0)),

    /** Operators evict clients that do not hear of it, with slow commits and changing leaders. */
    EVICTIONS(Workload.MUTEXES, 4, evictions(Fault.Kind.EVICT)),
    EVICTIONS_OF_CACHED_LOCKS(Workload.CACHED_LOCKS, 4, evictions(Fault.Kind.EVICT)),
    EVICTIONS_OF_EARLY_GRANTS(Workload.HOT_LOCKS, 2, evictions(Fault.Kind.EVICT)),
    EVICTIONS_OF_USERS(Workload.HOT_AND_MIXED, 3, evictions(WITHDRAW)),

    /** Clients die, and leaders change before the sessions of the dead can end. */
    MANY_LEADERS(Workload.MUTEXES, 6, fault(KILL_CLIENT, 0, 0), fault(ELECT, 5_000, 0)),

    /** Clients are cut off while the cluster is lost and founded anew, again and again. */
    REFOUNDED(
            Workload.MUTEXES,
            2,
            fault(SNAPSHOT, 1_000, 0),
            fault(LAG, 500, 4_000),
            fault(CUT_OFF, 1_000, 12_000),
            fault(REFOUND, 200, 0),
            fault(ELECT, 11_000, 0));

    private static final int ROUNDS = 6;

    private final Workload workload;
    private final int locks;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<Fault> round;

    Narrowed(Workload workload, int locks, Fault... round) {
        this.workload = workload;
        this.locks = locks;
        this.round = List.of(round);
    }

    private static Fault[] mixed() {
        return new Fault[] {
            fault(Fault.Kind.CLOSE_CLIENT, 500, 0),
            fault(STALL, 100, 200),
            fault(RESET, 100, 0),
            fault(SNAPSHOT, 400, 0),
            fault(Fault.Kind.CRASH, 0, 100),
            fault(KILL_CLIENT, 300, 0),
            fault(ELECT, 400, 0)
        };
    }

    private static Fault[] lostReleases() {
        return new Fault[] {
            fault(STALL, 700, 200),
            fault(ELECT, 100, 0),
            fault(SNAPSHOT, 300, 0),
            fault(Fault.Kind.CRASH, 0, 100),
            fault(REFUSE, 500, 150)
        };
    }

    private static Fault[] lostClients() {
        return new Fault[] {
            fault(STALL, 1_500, 200), fault(CUT_OFF, 50, 3_000), fault(ELECT, 20, 0)
        };
    }

    private static Fault[] evictions(Fault.Kind command) {
        return new Fault[] {
            fault(STALL, 2_500, 1_200),
            fault(command, 20, 0),
            fault(CUT_OFF, 1_100, 3_000),
            fault(command, 4_000, 0),
            fault(RESET, 0, 0),
            fault(ELECT, 20, 0)
        };
    }

    private static Fault[] shortStalls() {
        return Collections.nCopies(4, fault(STALL, 500, 400)).toArray(Fault[]::new);
    }

    private static Fault fault(Fault.Kind kind, int afterMillis, int millis) {
        return new Fault(kind, afterMillis, 0, millis);
    }

    Schedule schedule(long seed) {
        List<Fault> faults = new ArrayList<>();
        Chance chance = new Chance(-seed);
        for (int left = ROUNDS; left > 0; left--) {
            int target = (int) chance.between(0, 3);
            for (Fault fault : round) {
                faults.add(new Fault(fault.kind(), fault.afterMillis(), target, fault.millis()));
            }
        }
        return new Schedule(seed, 3, 4, locks, workload, faults, traits());
    }

    private Set<Schedule.Trait> traits() {
        if (this == RELAYS) {
            return Set.of(Schedule.Trait.RELAYS, Schedule.Trait.PARTIAL_REACH);
        }
        return this == FOREIGN_NODE ? Set.of(Schedule.Trait.FOREIGN_NODE) : Set.of();
    }

    /** Returns the schedules in which that bug shows soonest. */
    static Narrowed bestFor(Mutation mutation) {
        return switch (mutation) {
            case AN_EXTENSION_SHORTENS_A_HOLD_ONLY_WHEN_IT_IS_ANSWERED,
                    A_READER_OVERTAKES_A_WAITING_WRITER,
                    AN_UPGRADE_IS_GRANTED_BESIDE_A_READER,
                    TWO_READERS_WAIT_TO_UPGRADE,
                    A_SEMAPHORE_GRANTS_A_PERMIT_TOO_MANY,
                    A_RELEASE_GIVES_BACK_ONE_PERMIT_OF_SEVERAL,
                    A_SNAPSHOT_HAS_ONE_HOLD_OF_EACH_LOCK,
                    A_RETRIED_EXTENSION_EXTENDS_AGAIN,
                    A_HOLD_IS_EXTENDED_AFTER_ITS_END ->
                    SHARED_LOCKS;
            case A_SET_IS_GRANTED_THOUGH_ONE_OF_ITS_LOCKS_IS_TAKEN,
                    A_SET_OMITS_ITS_LAST_LOCK,
                    A_RELEASE_FREES_ONE_LOCK_OF_A_SET,
                    A_SHORTEST_HOLD_ENDS_WITH_ITS_SESSION,
                    A_DETACHED_HOLD_ENDS_AT_ONCE,
                    A_DETACHED_HOLD_IS_TAKEN_UP_AFTER_ITS_TIME ->
                    SETS_AND_RESERVATIONS;
            case A_LATCH_OPENS_EARLY, A_SNAPSHOT_FORGETS_PERMITS_THAT_WERE_SET -> COUNTS;
            case A_CANCEL_THAT_OVERTAKES_ITS_ACQUIRE_IS_FORGOTTEN,
                    A_CACHED_LOCK_IS_TAKEN_AFTER_ITS_RECALL,
                    A_SPARE_TOKEN_IS_USED_TWICE,
                    SPARE_TOKENS_OVERLAP_THE_COMMANDS_OF_THE_ENTRY,
                    A_LOCK_IS_CACHED_THOUGH_OTHERS_WAIT,
                    A_SET_RECALLS_ONE_OF_ITS_LOCKS,
                    A_SNAPSHOT_FORGETS_RECALLS,
                    A_KEEP_ALIVE_DOES_NOT_REPEAT_A_RECALL,
                    A_FORCED_RELEASE_ENDS_A_CACHED_HOLD,
                    AN_EXTENSION_OUTLASTS_A_FORCED_RELEASE,
                    A_QUOTA_COUNTS_WAITS_THAT_HAVE_ENDED ->
                    CACHED_LOCKS;
            case A_REFUSAL_THAT_OVERTAKES_A_RELEASE_IS_BELIEVED, A_QUERY_OVERTAKES_A_RELEASE ->
                    OVERLOAD;
            case AN_UPGRADE_SURVIVES_ITS_READ_HOLD -> THREADS;
            case A_CACHED_LOCK_IS_TAKEN_AFTER_THE_LEASE -> CACHED_AND_CUT_OFF;
            case A_LOCK_IS_HANDED_OFF_BEYOND_ITS_LIMIT, THE_FLOOR_IGNORES_SPARE_TOKENS -> HAND_OFFS;
            case A_LOCK_IS_HANDED_OFF_WITHOUT_A_CONFIRMED_LEASE -> HAND_OFFS_AND_CUT_OFF;
            case A_LEASE_IS_COUNTED_FROM_THE_ANSWER -> LOSSES;
            case AN_EXPIRY_IS_NOT_CHECKED_AGAIN -> STALLS;
            case AN_EXPIRY_IS_FORWARDED_TO_THE_NEXT_LEADER -> STALLS_AND_ELECTIONS;
            case SPARE_TOKENS_OUTLIVE_A_HOLD_THAT_ENDED_IN_THE_ENTRY -> CACHED_AND_STALLED;
            case AN_EXPIRY_IS_NOT_BOUND_TO_ITS_GRANT, A_MAX_HOLD_IS_COUNTED_FROM_THE_ANSWER ->
                    SHORT_STALLS;
            case KEEP_ALIVES_ARE_CONFIRMED_WITHOUT_A_MAJORITY -> DEPOSED_UNAWARES;
            case A_RECALL_THAT_OVERTAKES_ITS_GRANT_IS_FORGOTTEN -> LOST_PUSHES;
            case A_PAUSE_COUNTS_AS_SILENCE -> PAUSES;
            case A_WAITER_GETS_THE_POSITION_OF_ITS_GRANT,
                    A_WAITER_GETS_THE_LAST_TOKEN_PLUS_ONE,
                    A_LOCK_IS_HANDED_OVER_WITHOUT_A_RELEASE,
                    A_WAITERS_RELEASE_IS_REFUSED,
                    A_QUERY_OVERTAKES_A_HAND_OVER ->
                    LOST_RELEASES;
            case A_TICKET_IGNORES_THE_FLOOR,
                    A_SNAPSHOT_FORGETS_THE_FLOOR,
                    A_LOCK_IS_HANDED_OVER_BELOW_THE_FLOOR,
                    A_HAND_OVER_SKIPS_A_WAITER_WITHOUT_A_TICKET ->
                    LOST_RELEASES_AND_FLOORS;
            case A_PROVISIONAL_HOLD_IS_DETACHED -> LOST_CLIENTS_AND_FLOORS;
            case A_PROVISIONAL_HOLD_IS_EXTENDED,
                    A_NEW_LEADER_VOUCHES_FOR_A_HOLDER_THAT_HAS_NOT_CAUGHT_UP,
                    A_SESSION_CATCHES_UP_BEFORE_ITS_RELEASES ->
                    LOST_RELEASES_AND_CLIENTS;
            case AN_EARLY_GRANT_RENEWS_THE_LEASE -> LATE_GRANTS;
            case A_SESSION_SURVIVES_ITS_USER, A_SESSION_OPENS_AFTER_ITS_USER_IS_GONE -> WITHDRAWALS;
            case A_NEW_LEADER_GIVES_THE_SILENT_THEIR_WHOLE_TIME_AGAIN,
                    LEASES_BEGIN_ANEW_WITH_EACH_LEADER ->
                    MANY_LEADERS;
            case A_RESTORED_CLUSTER_SERVES_AT_ONCE, TOKENS_AFTER_A_RESTORE_START_ABOVE_THE_COPY ->
                    REFOUNDED;
            case AN_ENDING_SESSION_IS_RENEWED,
                    NO_LEADER_STARTS_A_DEADLINE,
                    AN_OPERATOR_ENDS_A_SESSION_AT_ONCE ->
                    EVICTIONS;
            case THE_CLUSTER_ID_IS_NOT_CHECKED -> FOREIGN_NODE;
            default -> MUTEXES;
        };
    }
}
