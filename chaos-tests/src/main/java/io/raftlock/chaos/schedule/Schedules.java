package io.raftlock.chaos.schedule;

import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.sessions.JqwikSession;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Generates schedules from seeds. Each five minutes of a run use only some kinds of faults. That
 * tests their combinations more thoroughly than runs with all kinds (swarm testing, as in
 * TigerBeetle's simulator).
 */
public final class Schedules {
    private static final int LEAST_KINDS = 4;
    private static final int SECTION_MILLIS = 300_000;
    private static final int RECOVERY_MILLIS = 4_000;
    private static final int OVERLAP_PERCENT = 25;
    private static final int RESET_GAP_MILLIS = 700;

    /** High enough to select each client of a random run. */
    private static final int MAX_PICK = 12;

    /** The share of crashes, pauses and cuts that have a default TTL to themselves. */
    private static final int ALONE_PERCENT = 25;

    private static final int DEFAULT_TTL_MILLIS = 10_000;

    /** By then the cluster has been asked to replace or to remove a member. */
    private static final int NEW_MEMBER_MILLIS = 3_000;

    private Schedules() {}

    /**
     * Generates a schedule.
     *
     * @param possible kinds that the machine supports
     * @param millis approximate length of the schedule
     */
    public static Schedule draw(
            long seed, int nodes, List<String> clients, Set<FaultKind> possible, long millis) {
        Schedule empty = new Schedule(seed, nodes, clients, List.of());
        List<Step> steps = new ArrayList<>();
        JqwikSession.run(() -> fill(empty, steps, possible, millis));
        return empty.with(steps);
    }

    /**
     * Generates a schedule that only ends connections, and requires that the leader stays. Its
     * steps do not overlap, because together they could be a partition.
     *
     * @param possible kinds that the machine supports, of which at least one only ends connections
     */
    public static Schedule drawResets(
            long seed, int nodes, List<String> clients, Set<FaultKind> possible, long millis) {
        List<FaultKind> kinds =
                possible.stream().filter(FaultKind::onlyEndsConnections).sorted().toList();
        Random random = new Random(seed);
        List<Step> steps = new ArrayList<>();
        JqwikSession.run(
                () -> {
                    Arbitrary<Step> any = step(kinds);
                    int after = 0;
                    for (long at = 0; at < millis; at += after) {
                        Step next = drawn(any, random).after(after);
                        steps.add(next);
                        after =
                                next.holdMillis()
                                        + RESET_GAP_MILLIS
                                        + random.nextInt(RESET_GAP_MILLIS);
                    }
                });
        return new Schedule(seed, nodes, clients, steps, true, false, Schedule.FULL_LOAD);
    }

    private static void fill(
            Schedule empty, List<Step> steps, Set<FaultKind> possible, long millis) {
        Random random = new Random(empty.seed());
        List<FaultKind> all = possible.stream().sorted().toList();
        Arbitrary<List<FaultKind>> subsets =
                Arbitraries.of(all)
                        .list()
                        .uniqueElements()
                        .ofMinSize(Math.min(LEAST_KINDS, all.size()))
                        .ofMaxSize(all.size());
        for (long from = 0; from < millis; from += SECTION_MILLIS) {
            Arbitrary<Step> kinds = step(drawn(subsets, random));
            extend(empty, steps, kinds, all, Math.min(millis, from + SECTION_MILLIS), random);
        }
    }

    /** Adds steps of some kinds, with the crashes that they need, until a length is reached. */
    private static void extend(
            Schedule empty,
            List<Step> steps,
            Arbitrary<Step> kinds,
            List<FaultKind> all,
            long millis,
            Random random) {
        boolean wasAlone = false;
        while (empty.with(steps).lengthMillis() < millis) {
            Step next = next(steps, drawn(kinds, random), random);
            boolean isAlone =
                    next.kind().isCrashPauseOrCut() && random.nextInt(100) < ALONE_PERCENT;
            if ((isAlone || wasAlone) && !steps.isEmpty()) {
                next =
                        next.after(
                                Math.max(
                                        DEFAULT_TTL_MILLIS,
                                        left(steps, any -> true) + RECOVERY_MILLIS));
            }
            wasAlone = isAlone;
            steps.addAll(all.contains(FaultKind.KILL) ? amongCrashes(next, random) : List.of(next));
            if (next.kind() == FaultKind.NAME_FAILURE
                    || (next.kind().changesMembers() && random.nextBoolean())) {
                steps.addAll(newLeader(all, random));
            }
        }
    }

    /**
     * Adds crashes to half of the lost disks. They are dangerous only if other nodes are down,
     * which rarely happens by chance.
     */
    private static List<Step> amongCrashes(Step next, Random random) {
        return next.kind().losesData() && random.nextBoolean()
                ? LostDiskSchedules.withCrashes(next)
                : List.of(next);
    }

    /**
     * Takes the leader away during the last step, so that the next one must complete a member
     * change, or must be found without names.
     */
    private static List<Step> newLeader(List<FaultKind> all, Random random) {
        List<FaultKind> kinds =
                Stream.of(FaultKind.KILL, FaultKind.ISOLATE).filter(all::contains).toList();
        if (kinds.isEmpty()) {
            return List.of();
        }
        FaultKind kind = kinds.get(random.nextInt(kinds.size()));
        int after = NEW_MEMBER_MILLIS + random.nextInt(NEW_MEMBER_MILLIS);
        return List.of(Step.of(after, kind, Role.LEADER, 1_000 + random.nextInt(3_000)));
    }

    private static <T> T drawn(Arbitrary<T> arbitrary, Random random) {
        return arbitrary.generator(1_000, false).next(random).value();
    }

    /** Places a step after the previous one, or sometimes overlapping it. */
    private static Step next(List<Step> before, Step drawn, Random random) {
        if (before.isEmpty()) {
            return drawn;
        }
        Step last = before.get(before.size() - 1);
        int after =
                random.nextInt(100) < OVERLAP_PERCENT
                        ? random.nextInt(last.holdMillis() + 1)
                        : last.holdMillis() + RECOVERY_MILLIS;
        // Two broken disks at the same time can be a majority.
        after =
                drawn.kind().isOfDisks()
                        ? Math.max(after, left(before, FaultKind::isOfDisks))
                        : after;
        return drawn.after(
                drawn.kind().changesMembers()
                        ? Math.max(after, left(before, FaultKind::changesMembers))
                        : after);
    }

    /** Returns how long faults of some kinds go on after the beginning of the last step. */
    private static int left(List<Step> steps, Predicate<FaultKind> kinds) {
        int left = 0;
        for (Step step : steps) {
            left = Math.max(0, left - step.afterMillis());
            left = kinds.test(step.kind()) ? Math.max(left, step.holdMillis()) : left;
        }
        return left;
    }

    private static Arbitrary<Step> step(List<FaultKind> kinds) {
        return Arbitraries.of(kinds)
                .flatMap(
                        kind ->
                                Combinators.combine(
                                                Arbitraries.of(kind.roles()),
                                                holds(kind),
                                                amounts(kind),
                                                Arbitraries.integers().between(0, MAX_PICK))
                                        .as(
                                                (role, hold, amount, pick) ->
                                                        new Step(
                                                                0, kind, role, hold, amount,
                                                                pick)));
    }

    private static Arbitrary<Integer> holds(FaultKind kind) {
        return switch (kind) {
            case PAUSE, FREEZE -> Arbitraries.integers().between(200, 8_000);
            case RESET, RESET_LINK, CLOSE -> Arbitraries.integers().between(100, 500);
            // A longer one would be a partition.
            case RESET_BURST -> Arbitraries.integers().between(100, 300);
            // After two seconds a leader gives way.
            case STALL_DISK -> Arbitraries.integers().between(1_000, 12_000);
            case CLIENT_CUT, JAM, SWIZZLE, LOSE_LARGE, BLOCK_LOG ->
                    Arbitraries.integers().between(3_000, 8_000);
            // Some outlast the default TTL.
            case UNREACHABLE -> Arbitraries.integers().between(3_000, 14_000);
            // The leader is lost meanwhile, and some outlast a TTL after that.
            case NAME_FAILURE -> Arbitraries.integers().between(7_000, 17_000);
            // The node must have time to start and to be refused.
            case WIPED_DISK, NEW_VOLUME, WRONG_DATA_DIR, DELETED_WAL ->
                    Arbitraries.integers().between(4_000, 8_000);
            case REPLACE_MEMBER -> Arbitraries.integers().between(8_000, 12_000);
            case SHRINK_AND_GROW -> Arbitraries.integers().between(14_000, 20_000);
            case SNAPSHOT_INSTALL -> Arbitraries.integers().between(17_000, 19_000);
            case KILL,
                    STOP,
                    UPGRADE,
                    POWER_CUT,
                    SYNC_ERROR,
                    DISK_FULL,
                    DEAD_DISK,
                    CLIENT_KILL,
                    CLIENT_STOP,
                    CLOCK_EPOCH ->
                    Arbitraries.integers().between(500, 4_000);
            case ISOLATE,
                    HALVES,
                    BRIDGE,
                    RING,
                    DEAF,
                    MUTE,
                    ONE_WAY,
                    STRAND,
                    RESET_STORM,
                    REFUSE,
                    LOSS,
                    DUPLICATE,
                    DELAY,
                    THROTTLE,
                    WALL_JUMP,
                    WALL_STROBE,
                    CLOCK_RATE,
                    CLOCK_JUMP,
                    STARVE,
                    SLOW_APPLY,
                    SLOW_DISK ->
                    Arbitraries.integers().between(2_000, 6_000);
        };
    }

    private static Arbitrary<Integer> amounts(FaultKind kind) {
        return switch (kind) {
            case LOSS -> Arbitraries.integers().between(1, 30);
            case DUPLICATE -> Arbitraries.integers().between(5, 50);
            case DELAY -> Arbitraries.integers().between(10, 200);
            case THROTTLE -> Arbitraries.integers().between(16, 256);
            // Above a heartbeat, and below an entry with a few commands.
            case LOSE_LARGE -> Arbitraries.integers().between(250, 300);
            case WALL_JUMP -> Arbitraries.of(-3_600_000, -5_000, 5_000, 300_000, 86_400_000);
            case WALL_STROBE -> Arbitraries.integers().between(200, 60_000);
            case CLOCK_RATE -> Arbitraries.of(-500, -200, 200, 500, 1_000);
            case CLOCK_JUMP, CLOCK_EPOCH -> Arbitraries.integers().between(1_000, 20_000);
            case STARVE -> Arbitraries.integers().between(3, 10);
            case SLOW_DISK -> Arbitraries.integers().between(20, 500);
            case SLOW_APPLY -> Arbitraries.integers().between(500, 1_500);
            // A refusal, or the usual timeout of a resolver.
            case NAME_FAILURE -> Arbitraries.of(0, 5_000);
            // Before, while and after a node saves its entries again.
            case DELETED_WAL -> Arbitraries.of(0, 500, 2_500);
            case KILL,
                    STOP,
                    UPGRADE,
                    PAUSE,
                    FREEZE,
                    ISOLATE,
                    HALVES,
                    BRIDGE,
                    RING,
                    DEAF,
                    MUTE,
                    ONE_WAY,
                    STRAND,
                    UNREACHABLE,
                    RESET,
                    RESET_LINK,
                    RESET_BURST,
                    RESET_STORM,
                    CLOSE,
                    REFUSE,
                    JAM,
                    SWIZZLE,
                    STALL_DISK,
                    SYNC_ERROR,
                    DISK_FULL,
                    DEAD_DISK,
                    POWER_CUT,
                    WIPED_DISK,
                    NEW_VOLUME,
                    WRONG_DATA_DIR,
                    REPLACE_MEMBER,
                    SHRINK_AND_GROW,
                    SNAPSHOT_INSTALL,
                    CLIENT_KILL,
                    CLIENT_STOP,
                    BLOCK_LOG,
                    CLIENT_CUT ->
                    Arbitraries.just(0);
        };
    }
}
