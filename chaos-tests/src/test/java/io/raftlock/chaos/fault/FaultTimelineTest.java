package io.raftlock.chaos.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.chaos.schedule.Role;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

class FaultTimelineTest {
    private static final long FROM_NANOS = 1_000;

    private final List<Event> events = new ArrayList<>();
    private final List<String> done = new ArrayList<>();
    private Optional<String> leader = Optional.of("n1");

    @Test
    void stepsBeginAndEndWhenTheirTimeHasComeAndMayOverlap() {
        FaultTimeline timeline =
                timeline(
                        Step.of(100, FaultKind.KILL, Role.LEADER, 500),
                        Step.of(200, FaultKind.PAUSE, Role.FOLLOWER, 100),
                        Step.of(300, FaultKind.ISOLATE, Role.LEADER, 50));
        run(timeline, 2_000);
        assertThat(done)
                .containsExactly(
                        "KILL of n1 at 100",
                        "PAUSE of n2 at 300",
                        "end of PAUSE",
                        "end of KILL",
                        "ISOLATE of n1 at 600",
                        "end of ISOLATE");
        assertThat(timeline.isOver()).isTrue();
        assertThat(events).hasSize(6);
    }

    @Test
    void aStepForTheLeaderWaitsForOneAndIsVoidIfNoneComes() {
        leader = Optional.empty();
        FaultTimeline timeline =
                timeline(
                        Step.of(0, FaultKind.KILL, Role.LEADER, 10),
                        Step.of(100, FaultKind.PAUSE, Role.LEADER, 10));
        run(timeline, 2_000);
        assertThat(events).isEmpty();
        run(timeline, 3_050);
        assertThat(done).isEmpty();
        assertThat(events).hasSize(2);
        leader = Optional.of("n3");
        run(timeline, 4_000);
        assertThat(done).hasSize(2);
    }

    @Test
    void aFaultWhoseToolFailsHasNoProofAndTheOthersGoOn() {
        FaultTimeline timeline =
                timeline(
                        Step.of(0, FaultKind.LOSS, Role.EVERYBODY, 10),
                        Step.of(100, FaultKind.KILL, Role.LEADER, 10));
        run(timeline, 500);
        assertThat(events.get(1))
                .isInstanceOfSatisfying(
                        Event.Noted.class, noted -> assertThat(noted.text()).contains("no tool"));
        assertThat(events.get(2))
                .isInstanceOfSatisfying(
                        Event.FaultEnded.class, ended -> assertThat(ended.proof()).isEmpty());
        assertThat(done).containsExactly("KILL of n1 at 100", "end of KILL");
    }

    @Test
    void whatIsThereWhenTheRunIsGivenUpIsEnded() {
        FaultTimeline timeline =
                timeline(
                        Step.of(0, FaultKind.KILL, Role.LEADER, 10_000),
                        Step.of(100, FaultKind.PAUSE, Role.LEADER, 10));
        run(timeline, 50);
        timeline.endAll();
        assertThat(done).containsExactly("KILL of n1 at 0", "end of KILL");
        assertThat(timeline.isOver()).isTrue();
    }

    @Test
    void aFaultThatIsNotDoneGoesOnForAWhile() {
        isDone = false;
        FaultTimeline timeline = timeline(Step.of(0, FaultKind.KILL, Role.LEADER, 100));
        run(timeline, 5_000);
        assertThat(done).hasSize(1);
        isDone = true;
        run(timeline, 5_020);
        assertThat(done).containsExactly("KILL of n1 at 0", "end of KILL");
    }

    @Test
    void aFaultThatIsNeverDoneEndsAllTheSame() {
        isDone = false;
        run(timeline(Step.of(0, FaultKind.KILL, Role.LEADER, 100)), 40_000);
        assertThat(done).containsExactly("KILL of n1 at 0", "end of KILL");
    }

    @Test
    void aFaultThatMustBeDoneGoesOnUntilItIs() {
        isDone = false;
        mayBeAbandoned = false;
        FaultTimeline timeline = timeline(Step.of(0, FaultKind.KILL, Role.LEADER, 100));
        run(timeline, 40_000);
        assertThat(done).hasSize(1);
        isDone = true;
        run(timeline, 40_020);
        assertThat(done).containsExactly("KILL of n1 at 0", "end of KILL");
    }

    @Test
    void aDiskFaultWaitsForOneThatIsLate() {
        isDone = false;
        FaultTimeline timeline = timeline(lostDiskThenPowerCut(100));
        run(timeline, 1_000);
        isDone = true;
        run(timeline, 1_010);
        assertThat(done)
                .containsExactly(
                        "WIPED_DISK of n1 at 0", "end of WIPED_DISK", "POWER_CUT of n1 at 1010");
    }

    @Test
    void aDiskFaultIsSkippedIfTheOneBeforeItIsMuchTooLate() {
        isDone = false;
        run(timeline(lostDiskThenPowerCut(100)), 40_000);
        assertThat(done).containsExactly("WIPED_DISK of n1 at 0", "end of WIPED_DISK");
    }

    @Test
    void diskFaultsOverlapIfTheScheduleSaysSo() {
        run(timeline(lostDiskThenPowerCut(50)), 60);
        assertThat(done).containsExactly("WIPED_DISK of n1 at 0", "POWER_CUT of n1 at 50");
    }

    @Test
    void theSchedulePausesFromTheEndOfAFaultUntilThereIsALeader() {
        FaultTimeline timeline = afterKillingTheLeader(Duration.ofMinutes(1));

        run(timeline, 20_000);
        leader = Optional.of("n2");
        run(timeline, 30_000);

        assertThat(done).contains("PAUSE of n2 at 24000");
        assertThat(events)
                .contains(
                        new Event.Noted(
                                FROM_NANOS + 24_000_000_000L, FaultTimeline.PAUSED, "2", "19000"));
    }

    @Test
    void theScheduleDoesNotPauseForAMajorityThatElectsNoLeader() {
        isMajorityUp = true;
        FaultTimeline timeline = afterKillingTheLeader(Duration.ofMinutes(1));

        run(timeline, 8_000);

        assertThat(timeline.isOver()).isTrue();
    }

    @Test
    void anOverdueStepWaitsUntilTheNewLeaderHasServedTheBacklog() {
        isMajorityUp = true;
        FaultTimeline timeline = afterKillingTheLeader(Duration.ofMinutes(1));
        run(timeline, 6_000);

        hasBacklog = true;
        leader = Optional.of("n2");
        run(timeline, 20_000);
        hasBacklog = false;
        run(timeline, 21_000);

        assertThat(done).contains("PAUSE of n2 at 20010");
    }

    @Test
    void plannedOverlapsAreNotPostponed() {
        run(afterKillingTheLeader(Duration.ofMinutes(1)), 2_000);

        assertThat(done).contains("CLIENT_CUT of c1 at 500");
    }

    @Test
    void theScheduleResumesWithoutALeaderAtItsLimitForPauses() {
        FaultTimeline timeline = afterKillingTheLeader(Duration.ofSeconds(10));

        run(timeline, 17_990);
        assertThat(timeline.isOver()).isFalse();
        run(timeline, 18_000);

        assertThat(timeline.isOver()).isTrue();
    }

    private FaultTimeline afterKillingTheLeader(Duration maxPauses) {
        FaultTimeline timeline =
                timeline(
                        Step.of(0, FaultKind.KILL, Role.LEADER, 1_000),
                        Step.of(500, FaultKind.CLIENT_CUT, Role.CLIENT, 100),
                        Step.of(4_500, FaultKind.PAUSE, Role.LEADER, 100));
        timeline.allowPauses(maxPauses, () -> isMajorityUp, () -> hasBacklog);
        run(timeline, 0);
        leader = Optional.empty();
        return timeline;
    }

    private static Step[] lostDiskThenPowerCut(int afterMillis) {
        return new Step[] {
            Step.of(0, FaultKind.WIPED_DISK, Role.LEADER, 100),
            Step.of(afterMillis, FaultKind.POWER_CUT, Role.LEADER, 100)
        };
    }

    private boolean mayBeAbandoned = true;
    private boolean isDone = true;
    private boolean isMajorityUp;
    private boolean hasBacklog;
    private long nowMillis;

    private void run(FaultTimeline timeline, long untilMillis) {
        for (; nowMillis <= untilMillis; nowMillis += 10) {
            timeline.tick(FROM_NANOS + nowMillis * 1_000_000);
        }
    }

    private FaultTimeline timeline(Step... steps) {
        Schedule schedule = new Schedule(1, 3, List.of(), List.of(steps));
        return new FaultTimeline(
                schedule,
                FROM_NANOS,
                this::begin,
                () ->
                        new FaultTimeline.Standing(
                                new ClusterView(List.of("n1", "n2", "n3"), leader, List.of("c1")),
                                4),
                events::add);
    }

    private ActiveFault begin(Step step, Targets targets) {
        if (step.kind() == FaultKind.LOSS) {
            throw new IllegalStateException("no tool for that");
        }
        done.add("%s of %s at %d".formatted(step.kind(), targets, nowMillis));
        return new ActiveFault() {
            @Override
            public boolean isDone() {
                return isDone;
            }

            @Override
            public boolean mayBeAbandoned() {
                return mayBeAbandoned;
            }

            @Override
            public String end() {
                done.add("end of " + step.kind());
                return "proved";
            }
        };
    }
}
