package io.raftlock.chaos.client;

import com.fasterxml.jackson.core.JsonProcessingException;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The workload of a client program, and its size.
 *
 * @param lockPrefix locks are named by the prefix, a slash and a number from 0. A sweep has several
 *     prefixes, separated by commas
 * @param locks number of locks
 * @param actors number of threads
 * @param sessions number of sessions, for workloads with many of them
 * @param ttlMillis of its sessions, or of its Redis keys
 * @param holdMillis longest duration of a normal hold
 * @param longHoldsPerThousand share of holds that last up to two TTLs
 * @param acquiresPerSecond limit for each actor
 */
public record WorkloadSpec(
        WorkloadKind kind,
        String lockPrefix,
        int locks,
        int actors,
        int sessions,
        long ttlMillis,
        int holdMillis,
        int longHoldsPerThousand,
        int acquiresPerSecond) {
    /** Limit for each actor, which also makes a release for each acquire. */
    private static final int ACQUIRES_PER_SECOND = 100;

    private static final int HOLD_MILLIS = 10;
    private static final int FORCES_PER_SECOND = 10;
    private static final int STEADY_ACQUIRES_PER_SECOND = 10;
    private static final int SWEPT_LOCKS = 20;
    private static final int SWEEPS_PER_SECOND = 1_000;

    /** Kind of the event that reports the end of a sweep. */
    public static final String SWEPT = "swept";

    public WorkloadSpec {
        if (locks < 1 || actors < 1 || sessions < 1 || holdMillis < 0 || acquiresPerSecond < 1) {
            throw new IllegalArgumentException(
                    "a workload needs at least one lock, actor, session and acquire");
        }
    }

    /** Returns a workload of the default size. */
    public static WorkloadSpec of(WorkloadKind kind, long ttlMillis) {
        return switch (kind) {
            case FENCED_MUTEX -> usual(kind, "mutex", 3, 3, 1, ttlMillis, 1);
            case REENTRANT -> usual(kind, "reentrant", 2, 2, 1, ttlMillis, 0);
            case FAIR_QUEUE -> usual(kind, "queue", 2, 8, 1, ttlMillis, 0);
            case FENCED_STORE -> usual(kind, "store", 2, 3, 1, ttlMillis, 0);
            case READ_WRITE -> usual(kind, "read-write", 2, 4, 1, ttlMillis, 1);
            case SEMAPHORE -> usual(kind, "semaphore", 2, 4, 1, ttlMillis, 1);
            case RESIZED_SEMAPHORE -> usual(kind, "resized", 2, 4, 1, ttlMillis, 1);
            case LATCH -> usual(kind, "latch", 1, 4, 1, ttlMillis, 0);
            case LOCK_SETS -> usual(kind, "set", 4, 4, 1, ttlMillis, 1);
            case CACHED_LOCKS -> usual(kind, "cached", 10, 4, 1, ttlMillis, 0);
            case HAND_OFF -> usual(kind, "hand-off", 1, HandOffs.ACTORS, 1, ttlMillis, 0);
            case SESSIONS -> usual(kind, "session", 4, 3, 1, ttlMillis, 0);
            case MANY_KEYS -> usual(kind, "key", 10_000, 4, 8, ttlMillis, 0);
            case STEADY ->
                    new WorkloadSpec(
                            kind,
                            "steady",
                            10_000,
                            8,
                            8,
                            ttlMillis,
                            0,
                            0,
                            STEADY_ACQUIRES_PER_SECOND);
            case TWO_NODES, ONE_NODE ->
                    new WorkloadSpec(
                            kind,
                            "reach",
                            10_000,
                            4,
                            4,
                            ttlMillis,
                            0,
                            0,
                            STEADY_ACQUIRES_PER_SECOND);
            case HOLDER_READS -> usual(kind, "read", 3, 2, 1, ttlMillis, 0);
            case RETRIES -> usual(kind, "retry", 3, 2, 1, ttlMillis, 0);
            case IDLE -> usual(kind, "idle", 3, 2, 1, ttlMillis, 0);
            case REDIS_KEYS, REDISSON -> usual(kind, "mutex", 3, 3, 1, ttlMillis, 0);
            // No operator frees the fourth lock, so a hold that leaks there stays.
            case HTTP_CALLERS -> usual(kind, "mutex", 4, 3, 1, ttlMillis, 1);
            case MINIMUM_HOLDS -> usual(kind, "minimum", 2, 3, 1, ttlMillis, 0);
            case OPERATOR ->
                    new WorkloadSpec(kind, "mutex", 3, 2, 1, ttlMillis, 0, 0, FORCES_PER_SECOND);
            case SWEEP -> throw new IllegalArgumentException("a sweep needs the locks of others");
        };
    }

    /**
     * Returns a sweep over the locks of other workloads.
     *
     * @param others workloads whose first locks are tried
     */
    public static WorkloadSpec sweep(List<WorkloadSpec> others, long ttlMillis) {
        String prefixes =
                others.stream()
                        .map(WorkloadSpec::lockPrefix)
                        .distinct()
                        .sorted()
                        .collect(Collectors.joining(","));
        return new WorkloadSpec(
                WorkloadKind.SWEEP,
                prefixes,
                SWEPT_LOCKS,
                1,
                1,
                ttlMillis,
                0,
                0,
                SWEEPS_PER_SECOND);
    }

    private static WorkloadSpec usual(
            WorkloadKind kind,
            String prefix,
            int locks,
            int actors,
            int sessions,
            long ttlMillis,
            int longHoldsPerThousand) {
        return new WorkloadSpec(
                kind,
                prefix,
                locks,
                actors,
                sessions,
                ttlMillis,
                HOLD_MILLIS,
                longHoldsPerThousand,
                ACQUIRES_PER_SECOND);
    }

    /** Returns the name of a lock. */
    public String lock(int number) {
        return lockPrefix + '/' + number;
    }

    /** Returns the workload as one line, for {@link #decode}. */
    public String encode() {
        return Lines.encode(this);
    }

    /**
     * Parses the result of {@link #encode}.
     *
     * @throws IllegalArgumentException if the line is invalid
     */
    public static WorkloadSpec decode(String line) {
        try {
            return Lines.JSON.readValue(line, WorkloadSpec.class);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("invalid workload: " + line, e);
        }
    }
}
