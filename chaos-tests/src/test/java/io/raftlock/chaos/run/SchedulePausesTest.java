package io.raftlock.chaos.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.fault.FaultTimeline;
import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.schedule.Bounds;
import io.raftlock.chaos.schedule.FaultKind;
import io.raftlock.chaos.schedule.Role;
import io.raftlock.chaos.schedule.Schedule;
import io.raftlock.chaos.schedule.Step;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class SchedulePausesTest {
    @Test
    void aStepThatWaitedForALateFaultKeepsItsOwnBound() {
        Step late = Step.of(0, FaultKind.WIPED_DISK, Role.MAJORITY, 30_000);
        Step next = Step.of(8_000, FaultKind.PAUSE, Role.LEADER, 1_000);
        Schedule planned = new Schedule(1, 3, List.of(), List.of(late, next));
        Event pause = new Event.Noted(0, FaultTimeline.PAUSED, "1", "40000");

        Schedule actual = Judge.withPauses(planned, List.of(pause));

        assertThat(Bounds.of(actual, 1))
                .containsEntry(1, Duration.ofMillis(FaultKind.PAUSE.boundMillis()));
    }
}
