package io.raftlock.chaos.schedule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import org.junit.jupiter.api.Test;

import java.util.EnumSet;
import java.util.List;

class HalfWorkingSchedulesTest {
    private static List<Step> steps(int nodes) {
        return HalfWorkingSchedules.draw(1, nodes, EnumSet.allOf(FaultKind.class), 300_000).steps();
    }

    @Test
    void onFiveNodesAFollowerHasAFaultWheneverTheLeaderHasOne() {
        List<Step> steps = steps(5);

        assertThat(steps).extracting(Step::role).contains(Role.LEADER, Role.MINORITY);
        for (int at = 0; at < steps.size(); at++) {
            if (steps.get(at).role() == Role.LEADER) {
                assertThat(steps.get(at).afterMillis()).isZero();
                assertThat(steps.get(at - 1).role()).isEqualTo(Role.FOLLOWER);
            }
        }
    }

    @Test
    void onThreeNodesTheLeaderBecomesSlowWhileAFollowerLags() {
        assertThat(steps(3))
                .extracting(Step::kind, Step::role, Step::holdMillis)
                .containsSequence(
                        tuple(FaultKind.LOSE_LARGE, Role.FOLLOWER, 14_000),
                        tuple(FaultKind.SLOW_DISK, Role.LEADER, 11_000));
    }
}
