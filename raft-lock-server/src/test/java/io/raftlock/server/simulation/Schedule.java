package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Feature.MUTEX;
import static io.raftlock.server.simulation.Feature.READ_LOCK;
import static io.raftlock.server.simulation.Feature.SEMAPHORE;
import static io.raftlock.server.simulation.Feature.SET;
import static io.raftlock.server.simulation.Feature.STRIPE;
import static io.raftlock.server.simulation.Feature.WRITE_LOCK;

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
        long seed,
        int nodes,
        int clients,
        int locks,
        Workload workload,
        List<Fault> faults,
        Set<Trait> traits) {
    /** What a run may have beside its workload. */
    enum Trait {
        /** Page sizes and caps are 1 to 3. */
        TINY_LIMITS,
        /** HTTP and Redis callers use the same locks. */
        GATEWAYS,
        /** Now and then, an Error is thrown somewhere on a client's loop. */
        CLIENT_ERRORS,
        /** One endpoint leads to another cluster. */
        FOREIGN_NODE,
        /** Frames and entries are never late by chance, so that delays can be judged. */
        PUNCTUAL,
        /** Followers relay clients to the leader. */
        RELAYS,
        /** Most clients reach only some nodes. */
        PARTIAL_REACH
    }

    Schedule(long seed, int nodes, int clients, int locks, Workload workload, List<Fault> faults) {
        this(seed, nodes, clients, locks, workload, faults, Set.of());
    }

    boolean has(Trait trait) {
        // Gateways reach the leader through relays.
        return traits.contains(trait) || (trait == Trait.RELAYS && has(Trait.GATEWAYS));
    }

    /** Draws a schedule with traits. */
    static Schedule withTraits(long seed) {
        Schedule plain = of(seed);
        Chance chance = new Chance(~seed);
        Set<Trait> traits =
                EnumSet.of(
                        Trait.TINY_LIMITS, Trait.GATEWAYS, Trait.CLIENT_ERRORS, Trait.FOREIGN_NODE);
        traits.removeIf(trait -> chance.percent(70));
        if (chance.percent(80)) {
            traits.add(Trait.RELAYS);
            if (chance.percent(60)) {
                traits.add(Trait.PARTIAL_REACH);
            }
        }
        return new Schedule(
                plain.seed,
                plain.nodes,
                plain.clients,
                plain.locks,
                plain.workload,
                plain.faults,
                traits);
    }

    enum Workload {
        /** Mutexes and stripes are acquired and released. */
        MUTEXES(0, 0, 20, 10),
        /** Read-write locks and semaphores beside mutexes, and holds that are extended. */
        SHARED_LOCKS(0, 5, 60, 20),
        /** Mutexes alone or together, shortest holds, and holds that are detached and taken up. */
        SETS_AND_RESERVATIONS(0, 5, 20, 20),
        /** Latches, and semaphores whose permits change. */
        COUNTS(0, 0, 0, 20),
        /** Cached locks beside sets and reservations. */
        CACHED_LOCKS(75, 15, 0, 80),
        /** Threads own the locks, and take one within another. */
        THREADS(20, 80, 20, 30),
        /** Candidates beside callers of the same locks. */
        ELECTIONS(20, 0, 0, 50),
        /** Many callers in each client want the same cached locks, and mostly hand them off. */
        HAND_OFFS(93, 50, 20, 40),
        /** Many callers take turns quickly, mostly without options. */
        HOT_LOCKS(0, 60, 20, 20),
        /** The same beside sets, cached locks and reservations, which raise the floor. */
        HOT_AND_MIXED(8, 40, 20, 40);

        /** Of the acquires of single mutexes. */
        final int cachedPercent;

        /** Of the callers. */
        final int threadsPercent;

        /** Of the callers that are no threads: those whose grants have a named owner. */
        final int ownersPercent;

        /** Of the schedules: those with forced releases and quotas. */
        final int operatorPercent;

        Workload(int cachedPercent, int threadsPercent, int ownersPercent, int operatorPercent) {
            this.cachedPercent = cachedPercent;
            this.threadsPercent = threadsPercent;
            this.ownersPercent = ownersPercent;
            this.operatorPercent = operatorPercent;
        }

        boolean hasReservations() {
            return this == SETS_AND_RESERVATIONS
                    || this == CACHED_LOCKS
                    || this == HAND_OFFS
                    || this == HOT_AND_MIXED;
        }

        /** Returns how the lock with that number is acquired; more often in a way that repeats. */
        List<Feature> kindsOf(int lock) {
            List<Feature> readWrite = List.of(READ_LOCK, READ_LOCK, WRITE_LOCK);
            return switch (this) {
                case MUTEXES, ELECTIONS -> List.of(MUTEX, MUTEX, STRIPE);
                case SHARED_LOCKS ->
                        lock % 3 == 0 ? readWrite : List.of(lock % 3 == 1 ? SEMAPHORE : MUTEX);
                case SETS_AND_RESERVATIONS -> List.of(MUTEX, SET);
                case COUNTS -> List.of(SEMAPHORE);
                case CACHED_LOCKS -> List.of(MUTEX, MUTEX, MUTEX, MUTEX, SET);
                case HOT_LOCKS -> List.of(MUTEX);
                case HAND_OFFS, HOT_AND_MIXED ->
                        lock == 0
                                ? List.of(MUTEX)
                                : List.of(MUTEX, MUTEX, MUTEX, MUTEX, MUTEX, MUTEX, SET);
                case THREADS -> lock % 3 == 0 ? readWrite : List.of(MUTEX);
            };
        }
    }

    Schedule {
        faults = List.copyOf(faults);
    }

    /** What ends all sessions is rare. */
    private static final Set<Fault.Kind> RARE =
            EnumSet.of(Fault.Kind.REFOUND, Fault.Kind.WITHDRAW, Fault.Kind.EVICT);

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
    private Schedule withWithdrawals() {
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

    private static Schedule of(long seed, Fault.Kind[] kinds) {
        Chance chance = new Chance(seed);
        List<Fault> faults = new ArrayList<>();
        long count = chance.between(0, chance.percent(20) ? 25 : 10);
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
                chance.percent(85) ? 3 : 5,
                (int) chance.between(1, 5),
                (int) chance.between(1, 6),
                chance.oneOf(List.of(Workload.values())),
                faults);
    }
}
