package io.raftlock.server.simulation;

import io.raftlock.server.mutation.Mutation;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Schedules in which a certain kind of fault shows soon, where in any schedule it would be rare.
 */
enum Narrowed {
    MUTEXES {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed).with(Schedule.Workload.MUTEXES);
        }
    },

    SHARED_LOCKS {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed).with(Schedule.Workload.SHARED_LOCKS);
        }
    },

    SETS_AND_RESERVATIONS {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed).with(Schedule.Workload.SETS_AND_RESERVATIONS);
        }
    },

    COUNTS {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed).with(Schedule.Workload.COUNTS);
        }
    },

    CACHED_LOCKS {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed).with(Schedule.Workload.CACHED_LOCKS);
        }
    },
    /** Clients cache many locks in calm times, and lose their sessions in between. */
    CACHED_AND_CUT_OFF {
        @Override
        Schedule schedule(long seed) {
            Fault cut = new Fault(Fault.Kind.LOSSY, 6_000, 0, 4_000);
            return new Schedule(
                    seed, 3, 3, 6, Schedule.Workload.CACHED_LOCKS, Collections.nCopies(3, cut));
        }
    },
    WITHDRAWALS {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed).with(Schedule.Workload.MUTEXES).withWithdrawals();
        }
    },

    LOSSES {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed, Fault.Kind.LOSSY).with(Schedule.Workload.MUTEXES);
        }
    },

    /** What is decided takes effect late, and messages get lost meanwhile. */
    STALLS {
        @Override
        Schedule schedule(long seed) {
            List<Fault> faults = new ArrayList<>();
            for (int round = 0; round < 12; round++) {
                faults.add(new Fault(Fault.Kind.LOSSY, 2_000, 0, 2_500));
                faults.add(new Fault(Fault.Kind.STALL, 1_000, 0, 2_500));
            }
            return new Schedule(seed, 3, 5, 1, faults);
        }
    },

    PAUSES {
        @Override
        Schedule schedule(long seed) {
            return Schedule.of(seed, Fault.Kind.PAUSE).with(Schedule.Workload.MUTEXES);
        }
    },

    /** Leaders that do not learn for as long as a session lives that others lead. */
    DEPOSED_UNAWARES {
        @Override
        Schedule schedule(long seed) {
            List<Fault> faults = new ArrayList<>();
            for (int round = 0; round < 10; round++) {
                for (int node = 0; node < 3; node++) {
                    faults.add(new Fault(Fault.Kind.LAG, 0, node, 6_000));
                }
                faults.add(new Fault(Fault.Kind.ELECT, 500, round, 0));
                faults.add(new Fault(Fault.Kind.SNAPSHOT, 6_000, round, 0));
            }
            return new Schedule(seed, 3, 5, 6, faults);
        }
    },

    /** Clients die, and leaders change before the sessions of the dead can end. */
    MANY_LEADERS {
        @Override
        Schedule schedule(long seed) {
            List<Fault> faults = new ArrayList<>();
            for (int client = 0; client < 5; client++) {
                faults.add(new Fault(Fault.Kind.KILL_CLIENT, 300, client, 0));
            }
            for (int round = 0; round < 15; round++) {
                faults.add(new Fault(Fault.Kind.ELECT, 6_000, round, 0));
            }
            return new Schedule(seed, 3, 5, 6, faults);
        }
    },

    /** Clients are cut off while the cluster is lost and founded anew, again and again. */
    REFOUNDED {
        @Override
        Schedule schedule(long seed) {
            List<Fault> faults = new ArrayList<>();
            for (int round = 0; round < 4; round++) {
                faults.add(new Fault(Fault.Kind.SNAPSHOT, 1_000, round, 0));
                faults.add(new Fault(Fault.Kind.LAG, 500, round, 4_000));
                faults.add(new Fault(Fault.Kind.LOSSY, 2_000, 0, 12_000));
                faults.add(new Fault(Fault.Kind.REFOUND, 500, round, 0));
                faults.add(new Fault(Fault.Kind.ELECT, 12_000, round, 0));
            }
            return new Schedule(seed, 3, 5, 2, faults);
        }
    };

    private static final Map<Mutation, Narrowed> NEEDED =
            Map.of(
                    Mutation.A_SESSION_SURVIVES_ITS_USER, WITHDRAWALS,
                    Mutation.A_SESSION_OPENS_AFTER_ITS_USER_IS_GONE, WITHDRAWALS,
                    Mutation.AN_EXPIRY_IS_FORWARDED_TO_THE_NEXT_LEADER, DEPOSED_UNAWARES,
                    Mutation.A_PAUSE_COUNTS_AS_SILENCE, PAUSES,
                    Mutation.A_NEW_LEADER_GIVES_THE_SILENT_THEIR_WHOLE_TIME_AGAIN, MANY_LEADERS,
                    Mutation.LEASES_BEGIN_ANEW_WITH_EACH_LEADER, MANY_LEADERS,
                    Mutation.AN_EXPIRY_IS_NOT_BOUND_TO_ITS_GRANT, STALLS,
                    Mutation.A_RESTORED_CLUSTER_SERVES_AT_ONCE, REFOUNDED,
                    Mutation.TOKENS_AFTER_A_RESTORE_START_ABOVE_THE_COPY, REFOUNDED,
                    Mutation.A_LEASE_IS_COUNTED_FROM_THE_ANSWER, LOSSES);

    private static final Set<Mutation> OF_SHARED_LOCKS =
            EnumSet.of(
                    Mutation.A_READER_OVERTAKES_A_WAITING_WRITER,
                    Mutation.AN_UPGRADE_IS_GRANTED_BESIDE_A_READER,
                    Mutation.TWO_READERS_WAIT_TO_UPGRADE,
                    Mutation.A_SEMAPHORE_GRANTS_A_PERMIT_TOO_MANY,
                    Mutation.A_RELEASE_GIVES_BACK_ONE_PERMIT_OF_SEVERAL,
                    Mutation.A_SNAPSHOT_HAS_ONE_HOLD_OF_EACH_LOCK,
                    Mutation.A_RETRIED_EXTENSION_EXTENDS_AGAIN,
                    Mutation.A_HOLD_IS_EXTENDED_AFTER_ITS_END);

    private static final Set<Mutation> OF_SETS_AND_RESERVATIONS =
            EnumSet.of(
                    Mutation.A_SET_IS_GRANTED_THOUGH_ONE_OF_ITS_LOCKS_IS_TAKEN,
                    Mutation.A_RELEASE_FREES_ONE_LOCK_OF_A_SET,
                    Mutation.A_SHORTEST_HOLD_ENDS_WITH_ITS_SESSION,
                    Mutation.A_DETACHED_HOLD_ENDS_AT_ONCE,
                    Mutation.A_DETACHED_HOLD_IS_TAKEN_UP_AFTER_ITS_TIME);

    private static final Set<Mutation> OF_CACHED_LOCKS =
            EnumSet.of(
                    Mutation.A_CACHED_LOCK_IS_TAKEN_AFTER_ITS_RECALL,
                    Mutation.SPARE_TOKENS_OUTLIVE_A_HOLD_THAT_ENDED_IN_THE_ENTRY,
                    Mutation.SPARE_TOKENS_OVERLAP_THE_COMMANDS_OF_THE_ENTRY,
                    Mutation.A_LOCK_IS_CACHED_THOUGH_OTHERS_WAIT,
                    Mutation.A_SET_RECALLS_ONE_OF_ITS_LOCKS,
                    Mutation.A_SNAPSHOT_FORGETS_RECALLS,
                    Mutation.A_KEEP_ALIVE_DOES_NOT_REPEAT_A_RECALL,
                    Mutation.A_FORCED_RELEASE_ENDS_A_CACHED_HOLD,
                    Mutation.AN_EXTENSION_OUTLASTS_A_FORCED_RELEASE,
                    Mutation.A_QUOTA_COUNTS_WAITS_THAT_HAVE_ENDED);

    /** Returns the schedules in which that bug can show soon. */
    static Narrowed bestFor(Mutation mutation) {
        if (mutation == Mutation.A_LATCH_OPENS_EARLY
                || mutation == Mutation.A_SNAPSHOT_FORGETS_PERMITS_THAT_WERE_SET) {
            return COUNTS;
        }
        if (mutation == Mutation.A_CACHED_LOCK_IS_TAKEN_AFTER_THE_LEASE) {
            return CACHED_AND_CUT_OFF;
        }
        if (OF_CACHED_LOCKS.contains(mutation)) {
            return CACHED_LOCKS;
        }
        if (OF_SHARED_LOCKS.contains(mutation)) {
            return SHARED_LOCKS;
        }
        return OF_SETS_AND_RESERVATIONS.contains(mutation)
                ? SETS_AND_RESERVATIONS
                : NEEDED.getOrDefault(mutation, MUTEXES);
    }

    abstract Schedule schedule(long seed);
}
