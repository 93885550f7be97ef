package io.raftlock.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.SessionRecord;
import io.raftlock.server.lock.Snapshots;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.Verdict;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** What the simulation does not cover: many sessions at once, and calls in unusual order. */
class SessionTickerTest {
    private static final long TTL_MILLIS = 1_000;

    private static final Verdict DONE = new Verdict.Done(new Outcome.Done());

    private final Node node = new Node();
    private final LeaderTime time = new LeaderTime(0);
    private final SessionTicker ticker =
            new SessionTicker(
                    node,
                    node,
                    new ClusterClock(),
                    time,
                    Runnable::run,
                    InternalLimits.STANDARD,
                    0);
    private long nowNanos;

    @Test
    void massExpiryGoesOutInBoundedBatches() {
        startMassExpiry();
        assertThat(node.proposed).hasSize(64);
        completeProposals(new Verdict.NotLeader());
        tickFor(2_500);
        assertThat(node.proposed).hasSize(2 * 64);
    }

    @Test
    void massExpiryContinuesBetweenTicksUpToTheLimitPerTick() {
        startMassExpiry();
        for (int commit = 0; commit < 20; commit++) {
            completeProposals(DONE);
            ticker.turn(nowNanos);
            assertThat(node.verdicts).hasSizeLessThanOrEqualTo(64);
        }
        assertThat(node.proposed).hasSize(64 + InternalLimits.STANDARD.expiries());
    }

    @Test
    void expiriesWithAnUnknownOutcomeDoNotBlockTheOthers() {
        startMassExpiry();
        for (int commit = 0; commit < 20; commit++) {
            completeProposals(new Verdict.Unknown("timed out"));
            tickFor(50);
        }
        assertThat(node.proposed.stream().distinct()).hasSize(1_200);
    }

    private void startMassExpiry() {
        List<SessionRecord> sessions = new ArrayList<>();
        for (long id = 1; id <= 1_200; id++) {
            sessions.add(session(id));
        }
        lead(1, sessions);
        tickFor(TTL_MILLIS + 500);
    }

    private void completeProposals(Verdict verdict) {
        List<Consumer<Verdict>> inFlight = List.copyOf(node.verdicts);
        node.verdicts.clear();
        inFlight.forEach(callback -> callback.accept(verdict));
    }

    @Test
    void aRefusedExpiryIsTriedAgain() {
        lead(1, List.of(session(7)));
        for (int attempt = 1; attempt <= 4; attempt++) {
            tickFor(TTL_MILLIS + 1_000);
            assertThat(node.proposed).hasSizeGreaterThanOrEqualTo(attempt);
            List.copyOf(node.verdicts).forEach(each -> each.accept(new Verdict.NotLeader()));
            node.verdicts.clear();
        }
    }

    @Test
    void whoDoesNotLeadEndsNobodyAndConfirmsNothing() {
        List<String> answers = new ArrayList<>();
        ticker.sessionStarted(new SessionId(1), TTL_MILLIS, nowNanos);
        ticker.sessionEnded(new SessionId(1));
        ticker.keepAlive(new SessionId(1), new ReplyRecorder(answers));
        ticker.follow();
        tickFor(10 * TTL_MILLIS);
        assertThat(answers).containsExactly("unconfirmed");
        assertThat(node.proposed).isEmpty();
    }

    @Test
    void aNewTermGivesEverySessionItsWholeTtlAgain() {
        lead(1, List.of(session(7)));
        tickFor(TTL_MILLIS - 100);
        lead(2, List.of(session(7)));
        tickFor(TTL_MILLIS - 100);
        assertThat(node.proposed).isEmpty();
        tickFor(200);
        assertThat(node.proposed).containsExactly(new Command.ExpireSession(new SessionId(7), 7));
    }

    @Test
    void aKeepAliveThatComesAfterTheDecisionWaitsForTheLog() {
        List<String> answers = new ArrayList<>();
        lead(1, List.of(session(7), session(8)));
        tickFor(TTL_MILLIS + 100);
        assertThat(node.proposed).hasSize(2);
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        ticker.keepAlive(new SessionId(8), new ReplyRecorder(answers));
        tickFor(100);
        assertThat(answers).isEmpty();
        ticker.sessionEnded(new SessionId(7));
        assertThat(answers).containsExactly("expired");
        ticker.follow();
        assertThat(answers).containsExactly("expired", "unconfirmed");
    }

    @Test
    void whatIsReadAfterAPauseIsNotDatedToItsEnd() {
        lead(1, List.of(session(7)));
        tickFor(500);
        nowNanos += TimeUnit.MINUTES.toNanos(1);
        node.heardNanos = OptionalLong.of(time.at(nowNanos));
        tickFor(TTL_MILLIS);
        assertThat(node.proposed).isEmpty();
        tickFor(200);
        assertThat(node.proposed).hasSize(1);
    }

    @Test
    void ticksThatAreAlwaysLateEndDeadSessionsAllTheSame() {
        lead(1, List.of(session(7)));
        for (int late = 0; late < 60; late++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(300);
            ticker.turn(nowNanos);
        }
        assertThat(node.proposed).isNotEmpty();
    }

    @Test
    void aStarvedLeaderEndsASessionSoonAfterItsTtlButNeverBefore() {
        lead(1, List.of(session(7)));
        long pauseNanos = TimeUnit.MILLISECONDS.toNanos(450);
        for (int pause = 0; pause < 20; pause++) {
            nowNanos += pauseNanos;
            node.heardNanos = OptionalLong.of(time.at(nowNanos));
            ticker.turn(nowNanos);
            assertThat(time.at(nowNanos)).isLessThanOrEqualTo(node.heardNanos.getAsLong());
        }
        assertThat(node.proposed).isEmpty();

        long diedNanos = nowNanos;
        for (int pause = 0; pause < 100 && node.proposed.isEmpty(); pause++) {
            nowNanos += pauseNanos;
            ticker.turn(nowNanos);
        }
        assertThat(TimeUnit.NANOSECONDS.toMillis(nowNanos - diedNanos))
                .isBetween(TTL_MILLIS, TTL_MILLIS + 2_500);
    }

    @Test
    void anExpiryOfUnknownOutcomeConfirmsNothingUntilAnotherOneIsApplied() {
        List<String> answers = new ArrayList<>();
        lead(1, List.of(session(7)));
        tickFor(TTL_MILLIS + 100);
        node.verdicts.get(0).accept(new Verdict.Unknown(""));
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        tickFor(500);
        assertThat(answers).isEmpty();
        assertThat(node.proposed).hasSize(1);
        tickFor(600);
        assertThat(node.proposed).hasSize(2);
        assertThat(answers).isEmpty();
        node.verdicts.get(1).accept(DONE);
        assertThat(answers).containsExactly("alive");
    }

    @Test
    void checkpointsAreProposedInBoundedBatches() {
        node.showsCheckpoints = true;
        List<SessionRecord> sessions = new ArrayList<>();
        for (long id = 1; id <= 1_200; id++) {
            sessions.add(session(id));
        }
        lead(1, sessions);
        tickFor(TTL_MILLIS / 2);
        assertThat(node.proposed)
                .hasSize(TtlCheckpoints.MAX_IN_FLIGHT)
                .allMatch(Command.CheckpointTtl.class::isInstance);
        takeVerdicts().forEach(verdict -> verdict.accept(DONE));
        tickFor(50);
        assertThat(node.proposed).hasSize(2 * TtlCheckpoints.MAX_IN_FLIGHT);
    }

    @Test
    void aCheckpointThatIsRefusedIsTriedAgain() {
        node.showsCheckpoints = true;
        lead(1, List.of(session(7)));
        tickFor(TTL_MILLIS / 2);
        takeVerdicts().forEach(verdict -> verdict.accept(new Verdict.NotLeader()));
        List<String> answers = new ArrayList<>();
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        tickFor(50);
        assertThat(answers).containsExactly("alive");
    }

    @Test
    void manyWhoComeBackAtOnceAreClearedInBoundedBatchesAndAllConfirmed() {
        node.showsCheckpoints = true;
        List<SessionRecord> sessions = new ArrayList<>();
        for (long id = 1; id <= 1_200; id++) {
            sessions.add(checkpointed(id));
        }
        lead(1, sessions);
        List<String> answers = new ArrayList<>();
        sessions.forEach(each -> ticker.keepAlive(each.id(), new ReplyRecorder(answers)));
        tickFor(50);
        assertThat(node.proposed).hasSize(TtlCheckpoints.MAX_IN_FLIGHT);
        for (int round = 0; round < 3; round++) {
            assertThat(answers).hasSize(round * TtlCheckpoints.MAX_IN_FLIGHT);
            takeVerdicts().forEach(verdict -> verdict.accept(DONE));
        }
        assertThat(answers).hasSize(1_200).containsOnly("alive");
        assertThat(node.proposed).hasSize(1_200).allMatch(Command.ResetTtl.class::isInstance);
    }

    @Test
    void aSilentSessionThatComesBackIsToldNothingWhileTheLogIsUnsure() {
        node.showsCheckpoints = true;
        lead(1, List.of(checkpointed(7), checkpointed(8), checkpointed(9)));
        List<String> answers = new ArrayList<>();
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        ticker.keepAlive(new SessionId(8), new ReplyRecorder(answers));
        ticker.keepAlive(new SessionId(9), new ReplyRecorder(answers));
        tickFor(50);
        assertThat(answers).isEmpty();
        takeVerdicts().get(0).accept(new Verdict.Unknown(""));
        assertThat(answers).containsExactly("unconfirmed");
        ticker.sessionEnded(new SessionId(8));
        assertThat(answers).containsExactly("unconfirmed", "expired");
        ticker.follow();
        assertThat(answers).containsExactly("unconfirmed", "expired", "unconfirmed");
    }

    /**
     * A leadership transfer that fails ends the leadership and starts it again in the same term.
     */
    @Test
    void whoLeadsATermAgainConfirmsNobodyWhoseEndMayBeInFlight() {
        node.showsCheckpoints = true;
        List<String> answers = new ArrayList<>();
        lead(1, List.of(session(7)));
        tickFor(TTL_MILLIS + 100);
        assertThat(node.proposed).contains(new Command.ExpireSession(new SessionId(7), 7));
        ticker.follow();
        lead(1, List.of(session(7)));
        takeVerdicts();
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        tickFor(50);
        assertThat(answers).isEmpty();
        assertThat(node.proposed).endsWith(new Command.ResetTtl(new SessionId(7)));
        takeVerdicts().get(0).accept(DONE);
        assertThat(answers).containsExactly("alive");
    }

    @Test
    void whoLeadsATermAgainCheckpointsSilentSessionsAsBefore() {
        node.showsCheckpoints = true;
        lead(1, List.of(session(7)));
        ticker.follow();
        lead(1, List.of(session(7)));
        tickFor(TTL_MILLIS / 2);
        assertThat(node.proposed).hasAtLeastOneElementOfType(Command.CheckpointTtl.class);
    }

    @Test
    void whatIsHeardOfAProposalAfterTheTermIsOverChangesNothing() {
        node.showsCheckpoints = true;
        lead(1, List.of(checkpointed(7)));
        List<String> answers = new ArrayList<>();
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        tickFor(50);
        ticker.follow();
        takeVerdicts().forEach(verdict -> verdict.accept(DONE));
        assertThat(answers).containsExactly("unconfirmed");
    }

    @Test
    void aKeepAliveIsConfirmedAtOnceAndThoseThatFollowShareARound() {
        lead(1, List.of(session(7)));
        List<String> answers = new ArrayList<>();
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        assertThat(ticker.turn(nowNanos)).isEqualTo(SessionTicker.TICK_NANOS);
        assertThat(answers).hasSize(1);
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        assertThat(ticker.turn(nowNanos + 1)).isEqualTo(LeaderTerm.ROUND_GAP_NANOS - 1);
        assertThat(answers).hasSize(1);
        assertThat(ticker.turn(nowNanos + LeaderTerm.ROUND_GAP_NANOS))
                .isEqualTo(SessionTicker.TICK_NANOS - LeaderTerm.ROUND_GAP_NANOS);
        assertThat(answers).hasSize(3).containsOnly("alive");
        assertThat(node.rounds).isEqualTo(2);
    }

    @Test
    void aKeepAliveThatComesDuringARoundIsConfirmedByTheNext() {
        node.openRounds = new ArrayDeque<>();
        lead(1, List.of(session(7)));
        List<String> answers = new ArrayList<>();
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        ticker.turn(nowNanos);
        ticker.keepAlive(new SessionId(7), new ReplyRecorder(answers));
        tickFor(200);
        assertThat(node.rounds).isEqualTo(1);
        node.openRounds.remove().accept(true);
        assertThat(answers).hasSize(1);
        ticker.turn(nowNanos);
        assertThat(node.rounds).isEqualTo(2);
        node.openRounds.remove().accept(true);
        assertThat(answers).containsExactly("alive", "alive");
    }

    @Test
    void aSessionThatStartsJustAfterAnIdleTickEndsTheIdleInterval() {
        lead(1, List.of());
        nowNanos += ticker.turn(nowNanos);
        assertThat(ticker.turn(nowNanos)).isEqualTo(SessionTicker.IDLE_TICK_NANOS);
        ticker.sessionStarted(new SessionId(1), TTL_MILLIS, nowNanos);
        assertThat(ticker.turn(nowNanos)).isEqualTo(SessionTicker.TICK_NANOS);
    }

    @Test
    void itTicksRarelyWithoutSessionsAndLosesNoTimeByThat() {
        for (int turn = 0; turn < 5; turn++) {
            nowNanos += ticker.turn(nowNanos);
        }
        assertThat(ticker.turn(nowNanos)).isEqualTo(SessionTicker.IDLE_TICK_NANOS);
        nowNanos += SessionTicker.IDLE_TICK_NANOS * 2 / 3;
        assertThat(time.at(nowNanos)).isEqualTo(nowNanos);
        lead(1, List.of());
        nowNanos += ticker.turn(nowNanos);
        assertThat(ticker.turn(nowNanos)).isEqualTo(SessionTicker.IDLE_TICK_NANOS);
        nowNanos += SessionTicker.IDLE_TICK_NANOS / 2;
        node.state.apply(
                10,
                new Entry(
                        0,
                        List.of(
                                new Command.OpenSession(
                                        new SessionSecret(1, 1),
                                        TTL_MILLIS,
                                        new ClientMetadata("", "", 1)))));
        ticker.sessionStarted(new SessionId(LogPosition.of(10, 0).value()), TTL_MILLIS, nowNanos);
        assertThat(ticker.turn(nowNanos)).isEqualTo(SessionTicker.TICK_NANOS);
        assertThat(time.at(nowNanos)).isEqualTo(nowNanos);
        tickFor(TTL_MILLIS - 50);
        assertThat(node.proposed).isEmpty();
        tickFor(100);
        assertThat(node.proposed).hasSize(1);
    }

    private List<Consumer<Verdict>> takeVerdicts() {
        List<Consumer<Verdict>> verdicts = List.copyOf(node.verdicts);
        node.verdicts.clear();
        return verdicts;
    }

    private void tickFor(long millis) {
        long until = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (nowNanos < until) {
            nowNanos += SessionTicker.TICK_NANOS;
            ticker.turn(nowNanos);
        }
    }

    private static SessionRecord session(long id) {
        return session(id, 0);
    }

    private static SessionRecord checkpointed(long id) {
        return session(id, 800);
    }

    private static SessionRecord session(long id, long deadlineMillis) {
        return new SessionRecord(
                new SessionId(id),
                new SessionSecret(id, id),
                TTL_MILLIS,
                new ClientMetadata("", "", 1),
                User.ANYONE.id(),
                id,
                deadlineMillis,
                0,
                List.of(),
                List.of(),
                BigInteger.ZERO,
                null);
    }

    /** This node leads, with those sessions in the state. */
    private void lead(long term, List<SessionRecord> sessions) {
        node.state =
                new LockStateMachine(Snapshots.of(9, 0, 0, Formats.NEWEST, sessions, List.of()));
        ticker.lead(term, sessions, nowNanos);
    }

    private static final class Node implements LeaderLog, LastHeard {
        private final List<Command> proposed = new ArrayList<>();
        private final List<Consumer<Verdict>> verdicts = new ArrayList<>();
        private LockStateMachine state = new LockStateMachine();
        private OptionalLong heardNanos = OptionalLong.empty();
        private int rounds;

        /** If not, checkpoints and their resets succeed at once, and are not recorded. */
        private boolean showsCheckpoints;

        /** Rounds for the test to end; if null, they end at once. */
        private @Nullable Deque<Consumer<Boolean>> openRounds;

        @Override
        public OptionalLong lastHeardNanos(SessionId session) {
            return heardNanos;
        }

        @Override
        public <T> T read(Function<LockStateMachine, T> reader) {
            return reader.apply(state);
        }

        @Override
        public int formatOfAll() {
            return Formats.NEWEST;
        }

        @Override
        public void propose(long term, Command command, Consumer<Verdict> verdict) {
            if (!showsCheckpoints
                    && (command instanceof Command.CheckpointTtl
                            || command instanceof Command.ResetTtl)) {
                verdict.accept(new Verdict.Done(new Outcome.Done()));
                return;
            }
            proposed.add(command);
            verdicts.add(verdict);
        }

        @Override
        public void confirmLeadership(Consumer<Boolean> confirmed) {
            rounds++;
            if (openRounds == null) {
                confirmed.accept(true);
            } else {
                openRounds.add(confirmed);
            }
        }
    }
}
