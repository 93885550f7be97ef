package io.raftlock.chaos.run;

import io.raftlock.chaos.client.WorkloadKind;
import io.raftlock.chaos.client.WorkloadSpec;
import io.raftlock.chaos.schedule.Schedule;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Selects the client programs of a run. */
final class Clients {
    private static final int SHORT_TTL_MILLIS = 1_500;
    private static final int TTL_MILLIS = 3_000;
    private static final int LONG_TTL_MILLIS = 8_000;
    private static final int DEFAULT_TTL_MILLIS = 10_000;

    /** In every run, so that different processes compete for the same locks. */
    private static final List<WorkloadKind> ALWAYS =
            List.of(
                    WorkloadKind.FENCED_MUTEX,
                    WorkloadKind.FENCED_MUTEX,
                    WorkloadKind.FENCED_STORE,
                    WorkloadKind.FENCED_STORE,
                    WorkloadKind.REDIS_KEYS,
                    WorkloadKind.REDISSON,
                    WorkloadKind.HTTP_CALLERS,
                    WorkloadKind.MINIMUM_HOLDS,
                    WorkloadKind.OPERATOR,
                    WorkloadKind.TWO_NODES);

    private static final int OTHERS = 3;
    private static final int LOAD_PERCENT_AT_ONE_CORE_PER_NODE = 30;

    private Clients() {}

    /** Draws the programs of a run. */
    static List<String> draw(long seed) {
        List<WorkloadKind> left = new ArrayList<>(List.of(WorkloadKind.values()));
        left.removeAll(ALWAYS);
        left.remove(WorkloadKind.SWEEP);
        left.remove(WorkloadKind.STEADY);
        List<String> drawn = new ArrayList<>(ALWAYS.stream().map(WorkloadKind::name).toList());
        Random random = new Random(seed);
        for (int i = 0; i < OTHERS; i++) {
            drawn.add(left.remove(random.nextInt(left.size())).name());
        }
        return drawn;
    }

    /** Draws the programs of a run with nodes of another build, which may lack what they need. */
    static List<String> drawForOtherBuild(long seed) {
        return draw(seed).stream()
                .filter(name -> !usesGateway(name) && !name.equals(WorkloadKind.OPERATOR.name()))
                .filter(name -> !name.equals(WorkloadKind.MINIMUM_HOLDS.name()))
                .filter(name -> !needsRelay(name))
                .toList();
    }

    /** Returns a load that leaves enough CPU time for nodes to restart and to hold elections. */
    static int loadPercentFor(int processors, int nodes) {
        return Math.min(Schedule.FULL_LOAD, LOAD_PERCENT_AT_ONE_CORE_PER_NODE * processors / nodes);
    }

    /** Returns how many programs of a run use the Redis port. */
    static long countOfRedis(Schedule schedule) {
        return schedule.clients().stream().filter(Clients::isOfRedis).count();
    }

    static boolean needsRelay(String name) {
        return WorkloadKind.valueOf(name).reachesOnlySomeNodes();
    }

    static boolean usesGateway(String name) {
        return isOfRedis(name) || name.equals(WorkloadKind.HTTP_CALLERS.name());
    }

    private static boolean isOfRedis(String name) {
        return name.equals(WorkloadKind.REDIS_KEYS.name())
                || name.equals(WorkloadKind.REDISSON.name());
    }

    /** Returns the settings of a workload by its name. */
    static WorkloadSpec spec(String name) {
        WorkloadKind kind = WorkloadKind.valueOf(name);
        return WorkloadSpec.of(
                kind,
                switch (kind) {
                    case STEADY, TWO_NODES, ONE_NODE -> DEFAULT_TTL_MILLIS;
                    case SESSIONS, IDLE, REDIS_KEYS, REDISSON -> SHORT_TTL_MILLIS;
                    case FENCED_MUTEX,
                            FENCED_STORE,
                            REENTRANT,
                            READ_WRITE,
                            SEMAPHORE,
                            RESIZED_SEMAPHORE,
                            LATCH,
                            CACHED_LOCKS,
                            HAND_OFF,
                            HTTP_CALLERS,
                            MINIMUM_HOLDS,
                            LOCK_SETS ->
                            TTL_MILLIS;
                    case FAIR_QUEUE, MANY_KEYS, HOLDER_READS, RETRIES, OPERATOR, SWEEP ->
                            LONG_TTL_MILLIS;
                });
    }

    /** Returns the settings of the final client, which runs when all these have stopped. */
    static WorkloadSpec sweep(List<String> names) {
        return WorkloadSpec.sweep(names.stream().map(Clients::spec).toList(), LONG_TTL_MILLIS);
    }

    /** Returns the longest session TTL of all clients. */
    static long longestTtlMillis(Schedule schedule) {
        return schedule.clients().stream()
                .mapToLong(name -> spec(name).ttlMillis())
                .reduce(LONG_TTL_MILLIS, Math::max);
    }
}
