package io.raftlock.server.simulation;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The whole input of a simulation: with the same schedule the same happens again.
 *
 * @param workload what the clients do
 */
record Schedule(
        long seed, int nodes, int clients, int locks, Workload workload, List<Fault> faults) {
    enum Workload {
        /** Clients only lock and unlock. */
        MUTEXES,
        /** Read-write locks and semaphores beside mutexes, and holds that are extended. */
        SHARED_LOCKS,
        /** Mutexes alone or together, shortest holds, and holds that are detached and taken up. */
        SETS_AND_RESERVATIONS,
        /** Latches, and semaphores whose permits change. */
        COUNTS,
        /**
         * Cached locks beside sets and reservations, and an operator with forced releases and
         * quotas.
         */
        CACHED_LOCKS;

        boolean hasReservations() {
            return this == SETS_AND_RESERVATIONS || this == CACHED_LOCKS;
        }
    }

    Schedule {
        faults = List.copyOf(faults);
    }

    /** Makes a schedule with mutexes alone. */
    Schedule(long seed, int nodes, int clients, int locks, List<Fault> faults) {
        this(seed, nodes, clients, locks, Workload.MUTEXES, faults);
    }

    /** Returns the schedule with clients that do something else. */
    Schedule with(Workload other) {
        return new Schedule(seed, nodes, clients, locks, other, faults);
    }

    /** What ends all sessions is rare. */
    private static final Set<Fault.Kind> RARE = EnumSet.of(Fault.Kind.REFOUND, Fault.Kind.WITHDRAW);

    /** In so many schedules, one loses its cluster, and one withdraws the clients' user. */
    private static final int RARELY = 8;

    /** Draws a schedule; two calls with one seed draw the same. */
    static Schedule of(long seed) {
        Schedule drawn =
                of(
                        seed,
                        Stream.of(Fault.Kind.values())
                                .filter(kind -> !RARE.contains(kind))
                                .toArray(Fault.Kind[]::new));
        if (seed % RARELY == 1) {
            return drawn.withWithdrawals();
        }
        return seed % RARELY == 0 ? drawn.withRefounding() : drawn;
    }

    /** Returns the schedule with a user that is added and withdrawn between the other faults. */
    Schedule withWithdrawals() {
        List<Fault> more = new ArrayList<>();
        for (Fault fault : faults) {
            more.add(fault);
            more.add(new Fault(Fault.Kind.WITHDRAW, 300, 0, 0));
        }
        return new Schedule(seed, nodes, clients, locks, workload, more);
    }

    private Schedule withRefounding() {
        List<Fault> more = new ArrayList<>(faults);
        more.add(faults.size() / 2, new Fault(Fault.Kind.REFOUND, 1_000, faults.size(), 0));
        return new Schedule(seed, nodes, clients, locks, workload, more);
    }

    /** Draws a schedule with faults of those kinds. */
    static Schedule of(long seed, Fault.Kind... kinds) {
        Chance chance = new Chance(seed);
        List<Fault> faults = new ArrayList<>();
        long count = chance.between(0, 25);
        for (int each = 0; each < count; each++) {
            Fault.Kind kind = kinds[(int) chance.between(0, kinds.length - 1)];
            faults.add(
                    new Fault(
                            kind,
                            (int) chance.between(0, chance.percent(50) ? 200 : 2_500),
                            (int) chance.between(0, 4),
                            (int) chance.between(10, chance.percent(60) ? 1_000 : 9_000)));
        }
        return new Schedule(
                chance.number(),
                chance.percent(70) ? 3 : 5,
                (int) chance.between(1, 5),
                (int) chance.between(1, 6),
                chance.oneOf(List.of(Workload.values())),
                faults);
    }
}
