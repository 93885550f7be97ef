package io.raftlock.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.chaos.ledger.RandomLog;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.util.List;
import java.util.Random;

/** The checks of the log and the state machine agree on the rules. */
class LogChecksPropertyTest {
    private static final List<Check> CHECKS =
            List.of(
                    new LogExclusionCheck(),
                    new TokenCheck(),
                    new ExactlyOnceCheck(),
                    new QueueCheck(),
                    new LockSetCheck());

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    void noLogOfACorrectStateMachineHasFindings(@ForAll long seed) {
        RunFixture run = new RunFixture();
        RandomLog.fill(run.log(), new Random(seed));
        Evidence evidence = run.evidence();
        assertThat(evidence.ledger().unreadable()).isEmpty();
        for (Check check : CHECKS) {
            assertThat(check.check(evidence)).as(check.title()).isEmpty();
        }
    }
}
