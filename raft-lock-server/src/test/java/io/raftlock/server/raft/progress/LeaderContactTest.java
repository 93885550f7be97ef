package io.raftlock.server.raft.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.log.Leadership;

import org.junit.jupiter.api.Test;

import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

class LeaderContactTest {
    private static final Leadership FOLLOWS = new Leadership("FOLLOWER", 7, false, "n2");
    private static final Leadership ALONE = new Leadership("FOLLOWER", 7, false, "");

    private final LeaderContact contact = new LeaderContact("n1", 0);
    private OptionalLong answerNanos = OptionalLong.empty();
    private boolean hearsRaft;
    private long nowNanos;

    private void step(Leadership leadership, long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        contact.check(
                leadership,
                answerNanos,
                hearsRaft ? OptionalLong.of(nowNanos) : answerNanos,
                nowNanos);
    }

    private void silence(Leadership leadership, long millis) {
        for (long passed = 0; passed < millis; passed += ProgressWatch.INTERVAL_MILLIS) {
            step(leadership, ProgressWatch.INTERVAL_MILLIS);
        }
    }

    private void answer() {
        answerNanos = OptionalLong.of(nowNanos);
        step(FOLLOWS, 0);
    }

    private boolean serves(Leadership leadership) {
        return contact.mark(leadership).isServing("n1");
    }

    @Test
    void aFollowerIsCutOffAfterThreeSecondsOfSilenceUntilTheNextAnswer() {
        answer();
        silence(FOLLOWS, 2_800);
        assertThat(serves(FOLLOWS)).isTrue();
        silence(FOLLOWS, 200);
        assertThat(serves(FOLLOWS)).isFalse();
        assertThat(contact.mark(FOLLOWS).leaderId()).isEqualTo("n2");
        answer();
        assertThat(serves(FOLLOWS)).isTrue();
    }

    @Test
    void aRelayLinkThatAloneFallsSilentHasTimeToBeReplaced() {
        hearsRaft = true;
        answer();
        silence(FOLLOWS, 5_800);
        assertThat(serves(FOLLOWS)).isTrue();

        silence(FOLLOWS, 200);
        assertThat(serves(FOLLOWS)).isFalse();
    }

    @Test
    void aNewLeaderOrTermGetsTheFullTime() {
        answer();
        silence(FOLLOWS, 10_000);
        for (Leadership next :
                new Leadership[] {
                    new Leadership("FOLLOWER", 8, false, "n2"),
                    new Leadership("FOLLOWER", 8, false, "n3")
                }) {
            assertThat(serves(next)).isTrue();
            silence(next, 3_000);
            assertThat(serves(next)).isTrue();
            silence(next, 200);
            assertThat(serves(next)).isFalse();
        }
    }

    @Test
    void aSilentLeaderThatAPeerNamesAgainGetsNoNewTime() {
        answer();
        silence(ALONE, 5_000);
        assertThat(contact.mark(ALONE)).isEqualTo(ALONE);
        // An old answer that becomes known only now is no sign of life.
        answerNanos = OptionalLong.of(TimeUnit.MILLISECONDS.toNanos(100));
        step(FOLLOWS, 0);
        assertThat(serves(FOLLOWS)).isFalse();
    }

    @Test
    void aPauseOfThisProcessIsNotTheLeadersSilence() {
        answer();
        step(FOLLOWS, 60_000);
        assertThat(serves(FOLLOWS)).isTrue();
    }

    @Test
    void aLeaderIsNeverCutOff() {
        Leadership leads = new Leadership("LEADER", 8, true, "n1");
        silence(FOLLOWS, 10_000);
        silence(leads, 10_000);
        assertThat(contact.mark(leads)).isEqualTo(leads);
    }
}
