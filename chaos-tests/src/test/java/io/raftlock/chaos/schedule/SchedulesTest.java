package io.raftlock.chaos.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

class SchedulesTest {
    private static final Set<FaultKind> ALL = EnumSet.allOf(FaultKind.class);
    private static final List<String> CLIENTS = List.of("MUTEX", "STORE");

    @TempDir Path folder;

    @Test
    void oneSeedIsOneSchedule() {
        assertThat(drawn(7)).isEqualTo(drawn(7)).isNotEqualTo(drawn(8));
    }

    @Test
    void theLastStepsBeforeAFindingAreTriedFirst() {
        List<Step> begun = drawn(5).steps().subList(0, 8);
        assertThat(Shrinker.lastOf(begun))
                .containsExactly(begun.subList(5, 8), begun.subList(2, 8), begun);
        assertThat(Shrinker.lastOf(begun.subList(0, 2))).containsExactly(begun.subList(0, 2));
    }

    @Test
    void aScheduleIsTheSameWhenItIsReadAgain() throws IOException {
        Schedule schedule = drawn(3);
        Path file = folder.resolve("schedule.json");
        schedule.write(file);
        assertThat(Schedule.read(file)).isEqualTo(schedule);
    }

    @Test
    void manySeedsHaveAllKindsForAllWhomTheyCanBeFor() {
        Set<String> drawn = new java.util.HashSet<>();
        Set<String> possible = new java.util.HashSet<>();
        LongStream.range(0, 300)
                .forEach(
                        seed ->
                                drawn(seed)
                                        .steps()
                                        .forEach(
                                                step ->
                                                        drawn.add(
                                                                step.kind() + " " + step.role())));
        ALL.forEach(kind -> kind.roles().forEach(role -> possible.add(kind + " " + role)));
        assertThat(drawn).isEqualTo(possible);
    }

    @Test
    void onlyWhatTheHostCanDoIsDrawn() {
        Schedule schedule =
                Schedules.draw(5, 3, CLIENTS, EnumSet.of(FaultKind.KILL, FaultKind.PAUSE), 120_000);
        assertThat(schedule.steps())
                .extracting(Step::kind)
                .isSubsetOf(FaultKind.KILL, FaultKind.PAUSE);
        assertThat(schedule.lengthMillis()).isBetween(120_000L, 140_000L);
    }

    @Test
    void aScheduleOfResetsOnlyEndsConnectionsOneStepAtATime() throws IOException {
        Schedule schedule = Schedules.drawResets(1, 3, CLIENTS, ALL, 600_000);
        List<Step> steps = schedule.steps();

        assertThat(steps)
                .extracting(Step::kind)
                .hasSameElementsAs(ALL.stream().filter(FaultKind::onlyEndsConnections).toList());
        assertThat(IntStream.range(1, steps.size()))
                .allMatch(i -> steps.get(i).afterMillis() > steps.get(i - 1).holdMillis());
        assertThat(schedule.lengthMillis()).isBetween(590_000L, 610_000L);
        assertThat(Schedule.parse(schedule.only(ALL).json()).steadyLeader()).isTrue();
    }

    @Test
    void anUpgradeReachesEachNodeOnceAndMovesNoOtherStep() {
        Set<FaultKind> upgrade = EnumSet.of(FaultKind.UPGRADE);
        Set<FaultKind> others = EnumSet.complementOf(EnumSet.of(FaultKind.UPGRADE));
        others.removeIf(FaultKind::defeatsEarlierReleases);
        Schedule faults = drawn(4).only(others);
        int interval = (int) faults.lengthMillis() / 5;

        Schedule both = UpgradeSchedules.addTo(faults);

        assertThat(both.only(others)).isEqualTo(faults);
        List<Step> upgrades = both.only(upgrade).steps();
        assertThat(upgrades).extracting(Step::pick).containsExactly(0, 1, 2, 3, 4);
        assertThat(upgrades)
                .extracting(Step::afterMillis)
                .containsExactly(0, interval, interval, interval, interval);
    }

    @Test
    void faultsThatEarlierReleasesCannotSurviveWaitForTheEndOfTheUpgrade() {
        Set<FaultKind> kinds = EnumSet.of(FaultKind.DELETED_WAL, FaultKind.UNREACHABLE);
        Schedule faults = Schedules.draw(1, 3, CLIENTS, kinds, 600_000);

        Schedule both = UpgradeSchedules.addTo(faults);

        List<FaultKind> order = both.steps().stream().map(Step::kind).toList();
        assertThat(order.subList(0, 3)).containsOnly(FaultKind.UPGRADE);
        assertThat(order.subList(3, order.size())).hasSameElementsAs(kinds);
        assertThat(both.lengthMillis()).isEqualTo(faults.lengthMillis());
    }

    @Test
    void aLongScheduleChangesItsKinds() {
        assertThat(LongStream.range(0, 10))
                .allSatisfy(
                        seed ->
                                assertThat(
                                                Schedules.draw(seed, 3, CLIENTS, ALL, 1_800_000)
                                                        .steps()
                                                        .stream()
                                                        .map(Step::kind)
                                                        .distinct())
                                        .hasSizeGreaterThan(ALL.size() / 2));
    }

    @Test
    void theLeaderIsLostDuringEachFailureOfNames() {
        Set<FaultKind> kinds = EnumSet.of(FaultKind.NAME_FAILURE, FaultKind.KILL);
        List<Step> steps = Schedules.draw(1, 3, CLIENTS, kinds, 600_000).steps();

        assertThat(IntStream.range(0, steps.size()))
                .filteredOn(i -> steps.get(i).kind() == FaultKind.NAME_FAILURE)
                .isNotEmpty()
                .allMatch(
                        i ->
                                steps.get(i + 1).role() == Role.LEADER
                                        && steps.get(i + 1).afterMillis()
                                                < steps.get(i).holdMillis());
    }

    @Test
    void aFileKeepsItsLoadAndHasTheFullLoadWithoutOne() throws IOException {
        assertThat(Schedule.parse(drawn(1).withLoad(20).only(ALL).json()).loadPercent())
                .isEqualTo(20);
        assertThat(Schedule.parse("{\"clients\": [], \"steps\": []}").loadPercent()).isEqualTo(100);
    }

    @Test
    void twoDisksAreNotBrokenAtOnce() {
        assertOneAtATime(FaultKind::isOfDisks);
    }

    @Test
    void membersAreChangedOneAfterTheOther() {
        assertOneAtATime(FaultKind::changesMembers);
    }

    @Test
    void someChangesOfMembersLoseTheirLeader() {
        Set<FaultKind> kinds = EnumSet.of(FaultKind.REPLACE_MEMBER, FaultKind.ISOLATE);
        List<Step> steps = Schedules.draw(1, 3, CLIENTS, kinds, 600_000).steps();
        assertThat(IntStream.range(1, steps.size()))
                .anyMatch(
                        i ->
                                steps.get(i - 1).kind() == FaultKind.REPLACE_MEMBER
                                        && steps.get(i).role() == Role.LEADER
                                        && steps.get(i).afterMillis()
                                                < steps.get(i - 1).holdMillis());
    }

    private static void assertOneAtATime(Predicate<FaultKind> kinds) {
        for (long seed = 0; seed < 100; seed++) {
            long begin = 0;
            long end = 0;
            for (Step step : drawn(seed).steps()) {
                begin += step.afterMillis();
                if (kinds.test(step.kind())) {
                    assertThat(begin).isGreaterThanOrEqualTo(end);
                    end = begin + step.holdMillis();
                }
            }
        }
    }

    @Test
    void aStepForWhomItsKindIsNotIsRefused() {
        assertThatThrownBy(() -> Step.of(0, FaultKind.SNAPSHOT_INSTALL, Role.LEADER, 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("FOLLOWER");
    }

    @Test
    void whatIsNotNeededForAFailureIsLeftOut() {
        List<Step> steps =
                IntStream.range(0, 20)
                        .mapToObj(i -> new Step(i, FaultKind.KILL, Role.LEADER, 1, 0, i))
                        .toList();
        AtomicInteger runs = new AtomicInteger();
        List<Step> smallest =
                Shrinker.shrink(
                        steps,
                        some -> {
                            runs.incrementAndGet();
                            return some.contains(steps.get(4)) && some.contains(steps.get(17));
                        },
                        () -> false);
        assertThat(smallest).containsExactly(steps.get(4), steps.get(17));
        assertThat(runs.get()).isLessThan(60);
    }

    @Test
    void shrinkingEndsWithItsTime() {
        List<Step> steps = new ArrayList<>(drawn(1).steps());
        AtomicInteger runs = new AtomicInteger();
        List<Step> smallest =
                Shrinker.shrink(steps, some -> runs.incrementAndGet() > 0, () -> runs.get() >= 2);
        assertThat(runs.get()).isEqualTo(2);
        assertThat(smallest).hasSizeLessThan(steps.size()).isNotEmpty();
    }

    private static Schedule drawn(long seed) {
        return Schedules.draw(seed, 5, CLIENTS, ALL, 600_000);
    }
}
