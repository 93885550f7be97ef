package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.spi.FilterReply;

import org.junit.jupiter.api.Test;

import java.time.Instant;

class ElectionFilterTest {
    private static final String NODE = "com.alipay.sofa.jraft.core.NodeImpl";
    private static final String NOT_REACHED = "Node {} channel init failed, address={}.";

    private final ElectionFilter filter = new ElectionFilter();

    @Test
    void whatTheEngineWarnsOfInEveryElectionIsLeftOut() {
        assertThat(isShown(NODE, "Node {} received stale RequestVoteResponse from {}.")).isFalse();
        assertThat(isShown(NODE, "Fail to add a replicator, peer={}.")).isFalse();
        assertThat(isShown(NODE, "Fail to run ConfigurationChangeDone, status: {}.", "EIO"))
                .isTrue();
        assertThat(
                        isShown(
                                NODE,
                                "Fail to run ConfigurationChangeDone, status: {}.",
                                "EPERM<1008>: Leader stepped down"))
                .isFalse();
    }

    @Test
    void failuresAndTheNodesOwnLinesAreShown() {
        assertThat(isShown(NODE, "Node {} failed to persist term={} and votedFor={}.")).isTrue();
        assertThat(isShown(NODE, "Node {} can't do preVote as it is not in conf <{}>.")).isTrue();
        assertThat(isShown("io.raftlock.server.NodeEvents", "Fail to add a replicator")).isTrue();
    }

    @Test
    void thatMembersCannotBeReachedIsSaidOnceAMinuteWhenItLasts() {
        for (int second = 0; second < 130; second++) {
            assertThat(isShownAt(second, NOT_REACHED))
                    .as("at %d s", second)
                    .isEqualTo(second == 10 || second == 70);
        }
        assertThat(isShownAt(1_000, NOT_REACHED)).as("another election").isFalse();
    }

    @Test
    void aStalledJoinDoesNotFloodTheLog() {
        for (int second = 0; second < 130; second++) {
            assertThat(isShownAt(second, "Node {} can't do preVote as it is not in conf <{}>."))
                    .as("at %d s", second)
                    .isEqualTo(second % 60 == 0);
            assertThat(isShownAt(second, "Node {} fail to catch up peer {}")).isFalse();
            assertThat(isShownAt(second, "Node {} caughtUp failed, status={}")).isFalse();
        }
    }

    private boolean isShown(String logger, String message, Object... arguments) {
        return isShown(0, logger, message, arguments);
    }

    private boolean isShownAt(int second, String message) {
        return isShown(second, NODE, message);
    }

    private boolean isShown(int second, String logger, String message, Object... arguments) {
        LoggingEvent event =
                new LoggingEvent(
                        "",
                        new LoggerContext().getLogger(logger),
                        Level.WARN,
                        message,
                        null,
                        arguments);
        event.setInstant(Instant.ofEpochSecond(1_000_000_000L + second));
        return filter.decide(event) != FilterReply.DENY;
    }
}
