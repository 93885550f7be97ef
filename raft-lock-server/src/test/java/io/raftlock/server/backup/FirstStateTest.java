package io.raftlock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Snapshot;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.OptionalLong;

class FirstStateTest {
    private static final Instant NOW = Instant.parse("2026-03-04T05:06:07.008Z");
    private static final Instant COPIED = NOW.minusSeconds(60);
    private static final OptionalLong NONE = OptionalLong.empty();

    @Test
    void tokensAreAboveThoseThatTheLostClusterIssuedAfterTheCopy() throws Exception {
        // A log that has grown by 60,000 entries a second for six years.
        long seconds = Duration.between(Instant.parse("2020-01-02T00:00:00Z"), NOW).toSeconds();
        long lost = LogPosition.of(60_000 * seconds, LogPosition.MAX_BATCH - 1).value();
        assertThat(FirstState.epochBase(COPIED, 4_711, NOW, NONE)).isGreaterThan(lost);
    }

    @Test
    void tokensAreAboveThoseOfAClusterThatWasRestoredBefore() throws Exception {
        long first = FirstState.epochBase(COPIED, 0, NOW, NONE);
        // Its log has grown by 60 entries in each of ten milliseconds.
        long lost = first + LogPosition.of(600, LogPosition.MAX_BATCH - 1).value();
        assertThat(FirstState.epochBase(COPIED, first, NOW.plusMillis(10), NONE))
                .isGreaterThan(lost);
    }

    @Test
    void aClockBehindTheCopyIsRefusedUnlessTheOperatorKnowsANumber() throws Exception {
        long ofCopy = FirstState.epochBase(COPIED, 0, NOW.plusSeconds(1), NONE);
        Instant later = NOW.plusSeconds(1);
        assertThatThrownBy(() -> FirstState.epochBase(later, ofCopy, NOW, NONE))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("is behind the copy");
        assertThat(FirstState.epochBase(later, ofCopy, NOW, OptionalLong.of(ofCopy + 5)))
                .isEqualTo(ofCopy + 5);
        assertThat(FirstState.epochBase(later, ofCopy, NOW, OptionalLong.of(3))).isEqualTo(ofCopy);
    }

    @Test
    void tokensAreAboveThoseIssuedAfterACopyThatWasAheadOfTheClock() throws Exception {
        long ofCopy = FirstState.epochBase(COPIED, 0, COPIED, OptionalLong.of(1L << 60));
        long lost = ofCopy + LogPosition.of(60_000 * 60, LogPosition.MAX_BATCH - 1).value();
        assertThat(FirstState.epochBase(COPIED, ofCopy, NOW, NONE)).isGreaterThan(lost);
    }

    @Test
    void aSecondRecoveryKeepsWhatWasLeftOfTheGracePeriod() {
        assertThat(first(first(BackupTest.state())).graceEndMillis()).isEqualTo(30_000);
    }

    @Test
    void theGracePeriodIsTheLongestTtlOfTheCopyButNotShort() {
        assertThat(first(BackupTest.state()).graceEndMillis()).isEqualTo(30_000);
        assertThat(first(Snapshot.EMPTY).graceEndMillis()).isEqualTo(10_000);
        assertThat(first(BackupTest.state()).sessions()).isEmpty();
    }

    private static Snapshot first(Snapshot copy) {
        return Restored.state(copy, 1L << 55, 1);
    }
}
