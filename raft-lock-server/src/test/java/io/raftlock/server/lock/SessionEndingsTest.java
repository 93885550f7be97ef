package io.raftlock.server.lock;

import static io.raftlock.protocol.ProtocolLimits.FORCED_STOP_MILLIS;
import static io.raftlock.protocol.Request.ForceRelease.UNTIL_HEARD;
import static io.raftlock.server.lock.TestLog.TTL_MILLIS;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/**
 * The rules of format 10: no operator ends a hold before its holder knows or its lease has ended.
 */
class SessionEndingsTest {

    private static final LockName X = new LockName("x");
    private static final long HOUR = 3_600_000;
    private static final SessionSecret SECRET = new SessionSecret(9, 9);

    enum Way {
        END_SESSION,
        REMOVE_USER,
        RENEW_SECRET
    }

    private TestLog log;
    private TestSession holder;
    private TestSession other;
    private Request.Acquire held;
    private Request.Acquire next;
    private final List<HoldRecord> history = new ArrayList<>();

    SessionEndingsTest() {
        begin(Snapshot.ENDINGS_FORMAT);
    }

    private void begin(int format) {
        log = TestLog.inFormat(format);
        change(new UserChange.Add("anyone", ""));
        change(new UserChange.Add("ops", ""));
        change(new UserChange.Add("billing", "a".repeat(64)));
        change(new UserChange.Grant("billing", new Right(Right.Action.ACQUIRE, "")));
        holder = new TestSession(((Outcome.SessionOpened) log.apply(opening())).session(), SECRET);
        other = log.open();
        held = holder.acquire("x");
        next = other.acquire("x");
        log.applyEntry(held, next);
    }

    private Command opening() {
        User user = log.machine().access().find("billing");
        return new Command.OpenSession(
                SECRET,
                TTL_MILLIS,
                new ClientMetadata("job", "host", 1),
                user == null ? 77 : user.id());
    }

    private void change(UserChange change) {
        log.apply(new Command.ChangeUser(change));
    }

    private void end(Way way, long graceMillis) {
        Command command =
                switch (way) {
                    case END_SESSION -> new Command.EndSession(holder.id(), graceMillis);
                    case REMOVE_USER ->
                            new Command.ChangeUser(new UserChange.Remove("billing"), graceMillis);
                    case RENEW_SECRET ->
                            new Command.ChangeUser(
                                    new UserChange.Renew(
                                            "billing", Login.hash("secret " + graceMillis)),
                                    graceMillis);
                };
        assertThat(log.apply(byOperator(command))).isNotInstanceOf(Outcome.Refused.class);
    }

    private static Command byOperator(Command command) {
        return new Command.Attributed("ops", "hung", command);
    }

    private void force(long graceMillis) {
        log.apply(byOperator(new Command.ForceRelease(X, 0, graceMillis, "hung")));
    }

    private void startDeadlines() {
        log.apply(log.machine().startingDeadlines().orElseThrow());
    }

    private void pass(long millis) {
        log.pass(millis);
        log.apply(new Command.Stamp());
    }

    private void assertPassesOnAfter(long millis) {
        pass(millis - 1);
        assertThat(log.waits(next)).isTrue();
        pass(1);
        assertThat(log.holds(next)).isTrue();
    }

    private void recordHistory() {
        log.machine()
                .reports()
                .sendTo(
                        new HoldObserver() {
                            @Override
                            public void ended(HoldRecord hold) {
                                history.add(hold);
                            }
                        });
    }

    private void assertHistoryNamesTheOperator() {
        assertThat(history)
                .extracting(
                        HoldRecord::outcome,
                        HoldRecord::user,
                        HoldRecord::forcedBy,
                        HoldRecord::reason)
                .containsExactly(tuple(HoldRecord.Outcome.FORCED, "billing", "ops", "hung"));
    }

    private void expireHolder() {
        log.apply(
                new Command.ExpireSession(
                        holder.id(), log.machine().lastCommand(holder.id()).orElseThrow()));
    }

    private LockParty shown() {
        return log.machine().inventory().lock(X, 1).orElseThrow().holders().get(0);
    }

    @ParameterizedTest
    @EnumSource
    void theHoldsLastForOneLeaseFromWhenALeaderHasSeenTheMark(Way way) {
        end(way, UNTIL_HEARD);
        assertThat(log.notices()).containsExactly(new Notice.SessionEnding(holder.id()));
        pass(HOUR);
        log.restart();
        startDeadlines();
        log.restart();
        recordHistory();

        assertPassesOnAfter(TTL_MILLIS + FORCED_STOP_MILLIS);

        assertThat(log.machine().lastCommand(holder.id())).isEmpty();
        assertHistoryNamesTheOperator();
    }

    @ParameterizedTest
    @EnumSource
    void nothingThatTheSessionSendsPostponesItsEnd(Way way) {
        end(way, UNTIL_HEARD);
        startDeadlines();
        pass(TTL_MILLIS);

        long token = log.token(held);
        assertThat(
                        List.of(
                                Command.of(held),
                                Command.of(holder.acquire("y")),
                                Command.of(holder.extend("x", token, HOUR)),
                                Command.of(holder.detach("x", token, HOUR, 7)),
                                Command.of(holder.renew("x", token)),
                                Command.of(holder.countDown("latch", 1, 1)),
                                opening()))
                .allMatch(command -> log.refusal(command) == ErrorCode.SESSION_EXPIRED);
        assertThat(log.apply(holder.cancel(99))).isEqualTo(new Outcome.Cancelled());
        log.apply(new Command.ResetTtl(holder.id()));
        log.apply(new Command.EndSession(holder.id(), HOUR));
        log.apply(new Command.StartDeadlines(Long.MAX_VALUE));

        assertPassesOnAfter(FORCED_STOP_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void aGracePeriodDoesNotWaitForTheLease(Way way) {
        end(way, 20);
        startDeadlines();

        assertPassesOnAfter(20 + FORCED_STOP_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void repeatingTheCommandWithAGracePeriodCutsTheWaitShort(Way way) {
        end(way, UNTIL_HEARD);
        startDeadlines();

        end(way, 20);

        assertPassesOnAfter(20 + FORCED_STOP_MILLIS);
    }

    @ParameterizedTest
    @CsvSource({
        "session, -1, release, -1, ops",
        "release, -1, session, -1, ops",
        "session, -1, session, 3600000, ops",
        "release, -1, release, 0, admin",
        "session, -1, session, 0, admin",
        "session, -1, release, 0, admin",
        "release, 3600000, session, -1, admin"
    })
    void theHistoryNamesWhoeverSetTheEarliestEndAndKeepsTheOnlyReason(
            String first,
            long firstGraceMillis,
            String second,
            long secondGraceMillis,
            String named) {
        recordHistory();
        operate("ops", "hung", first, firstGraceMillis);
        pass(1_000);
        operate("admin", "", second, secondGraceMillis);

        assertThat(log.machine().reports().holdsOf(X, 1))
                .extracting(HoldRecord::outcomeText, HoldRecord::forcedBy)
                .containsExactly(tuple("being released", named));
        expireHolder();
        assertThat(history)
                .extracting(HoldRecord::forcedBy, HoldRecord::reason)
                .containsExactly(tuple(named, "hung"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"session", "release"})
    void repeatingACommandAddsAReasonThatWasMissing(String what) {
        recordHistory();
        operate("ops", "", what, UNTIL_HEARD);
        operate("admin", "hung", what, UNTIL_HEARD);

        expireHolder();

        assertHistoryNamesTheOperator();
    }

    private void operate(String operator, String reason, String what, long graceMillis) {
        log.apply(
                new Command.Attributed(
                        operator,
                        reason,
                        what.equals("session")
                                ? new Command.EndSession(holder.id(), graceMillis)
                                : new Command.ForceRelease(X, 0, graceMillis, reason)));
        log.machine().startingDeadlines().ifPresent(log::apply);
    }

    @ParameterizedTest
    @EnumSource
    void aHolderThatHasStoppedPassesItsLockOnAtOnce(Way way) {
        end(way, UNTIL_HEARD);
        recordHistory();

        assertThat(log.apply(holder.release("x", log.token(held))))
                .isEqualTo(new Outcome.Released());

        assertThat(log.holds(next)).isTrue();
        assertHistoryNamesTheOperator();
    }

    @Test
    void closingOrExpiringEndsTheSessionAndNamesTheOperator() {
        for (Runnable ending :
                List.<Runnable>of(() -> log.apply(holder.close()), this::expireHolder)) {
            begin(Snapshot.ENDINGS_FORMAT);
            history.clear();
            end(Way.REMOVE_USER, UNTIL_HEARD);
            log.restart();
            recordHistory();

            ending.run();

            assertThat(log.holds(next)).isTrue();
            assertThat(log.machine().hasEndingSessions()).isFalse();
            assertHistoryNamesTheOperator();
        }
    }

    @Test
    void onlyAWaitWithATicketStays() {
        log.applyEntry(other.acquire("y"), other.acquire("z"));
        Request.Acquire plain = holder.acquire("y");
        Request.Acquire marked = ExtraTerms.MARKED.addTo(holder.acquire("z"));
        log.applyEntry(plain, marked, holder.release("x", log.token(held)));

        end(Way.END_SESSION, UNTIL_HEARD);

        assertThat(log.isGone(plain)).isTrue();
        assertThat(log.waits(marked)).isTrue();
    }

    @Test
    void removingAUserEndsItsIdleSessionsAtOnceAndLeavesItsReservations() {
        log.apply(holder.detach("x", log.token(held), HOUR, 7));
        Grant reservation = log.hold("x");

        end(Way.REMOVE_USER, UNTIL_HEARD);

        assertThat(log.machine().lastCommand(holder.id())).isEmpty();
        assertThat(log.hold("x")).isEqualTo(reservation);
    }

    @Test
    void theSessionOfARemovedUserStillCountsForThatUserAfterARestart() {
        Quota quota = new Quota(Quota.Scope.CLIENT, "billing", Quota.Resource.LOCKS, 5);
        end(Way.REMOVE_USER, UNTIL_HEARD);
        log.restart();

        assertThat(log.machine().quotas().used(quota)).isOne();
        assertThat(log.machine().userOf(holder.id())).isEqualTo("billing");
    }

    @Test
    void aLeaderStartsOnlyTheDeadlinesThatItHasSeen() {
        log.apply(other.acquire("y"));
        log.apply(new Command.ForceRelease(new LockName("y"), 0, UNTIL_HEARD, ""));
        Command proposed = log.machine().startingDeadlines().orElseThrow();
        force(UNTIL_HEARD);
        end(Way.END_SESSION, UNTIL_HEARD);

        log.apply(proposed);

        assertThat(log.hold("y").hasDeadline()).isTrue();
        pass(HOUR);
        assertThat(log.holds(held)).isTrue();
    }

    @Test
    void aForcedReleaseWaitsForOneLeaseFromWhenALeaderHasSeenIt() {
        force(UNTIL_HEARD);
        log.apply(holder.extend("x", log.token(held), 2 * HOUR));
        pass(HOUR);
        log.restart();
        startDeadlines();
        log.apply(holder.extend("x", log.token(held), HOUR));
        force(UNTIL_HEARD);

        assertThat(log.machine().startingDeadlines()).isEmpty();
        assertPassesOnAfter(TTL_MILLIS + FORCED_STOP_MILLIS);
    }

    @Test
    void aGracePeriodOvertakesAPendingDeadline() {
        force(UNTIL_HEARD);
        force(20);
        startDeadlines();

        assertPassesOnAfter(20 + FORCED_STOP_MILLIS);
    }

    @Test
    void theHistoryNamesTheOperatorIfTheSessionExpiresDuringAForcedRelease() {
        force(UNTIL_HEARD);
        log.restart();
        recordHistory();

        expireHolder();

        assertHistoryNamesTheOperator();
        assertThat(log.snapshot().forcedReleases()).isEmpty();
    }

    @Test
    void membersAgreeOnAForcedReleaseFromBeforeTheFormatRose() {
        begin(Snapshot.SAFE_DEFAULTS_FORMAT);
        force(HOUR);
        TestLog restarted = new TestLog(new LockStateMachine(log.snapshot()));

        log.apply(new Command.RaiseFormat(Snapshot.ENDINGS_FORMAT));
        restarted.apply(new Command.RaiseFormat(Snapshot.ENDINGS_FORMAT));

        assertThat(restarted.snapshot()).isEqualTo(log.snapshot());
    }

    @Test
    void aHoldIsShownAsBeingReleasedWithItsDeadline() {
        assertThat(shown().isBeingReleased()).isFalse();

        force(UNTIL_HEARD);
        assertThat(shown().isBeingReleased()).isTrue();
        assertThat(shown().untilMillis()).isEqualTo(TTL_MILLIS + FORCED_STOP_MILLIS);

        begin(Snapshot.ENDINGS_FORMAT);
        end(Way.END_SESSION, 20);
        assertThat(shown().isBeingReleased()).isTrue();
        assertThat(shown().untilMillis()).isEqualTo(20 + FORCED_STOP_MILLIS);
    }

    @Test
    void aListingShowsAnUncontendedHoldAsBeingReleased() {
        log.apply(other.cancel(next));
        end(Way.END_SESSION, UNTIL_HEARD);
        log.restart();

        List<LockParty> listed = new ArrayList<>();
        LockScan.read(0, reader -> reader.accept(log.machine().inventory()))
                .offer(_ -> true, lock -> listed.addAll(lock.holders()));

        assertThat(listed).singleElement().matches(LockParty::isBeingReleased);
    }

    @Test
    void deletingAReservationNeedsAGracePeriod() {
        long token = log.token(held);
        log.apply(holder.detach("x", token, HOUR, 7));
        assertThat(log.refusal(new Command.ForceDelete(X))).isEqualTo(ErrorCode.CHANGE_REFUSED);

        log.apply(byOperator(new Command.ForceDelete(X, 20)));
        log.restart();
        recordHistory();

        assertThat(shown().isBeingReleased()).isTrue();
        assertThat(log.refusal(holder.takeUp("x", token, 7))).isEqualTo(ErrorCode.NOT_HOLDER);
        assertPassesOnAfter(20);
        assertHistoryNamesTheOperator();
    }

    @Test
    void aGracePeriodOutOfBoundsChangesNothing() {
        Snapshot before = log.snapshot();
        for (long millis : List.of(-2L, Long.MAX_VALUE)) {
            assertThat(
                            List.of(
                                    new Command.EndSession(holder.id(), millis),
                                    new Command.ForceDelete(X, millis),
                                    new Command.ChangeUser(
                                            new UserChange.Remove("billing"), millis)))
                    .allMatch(command -> log.refusal(command) == ErrorCode.MALFORMED);
        }
        assertThat(log.snapshot().sessions()).isEqualTo(before.sessions());
        assertThat(log.snapshot().users()).isEqualTo(before.users());
    }

    @Test
    void format9EndsSessionsAndReservationsAtOnceAndSetsTheDeadlineOfAForcedRelease() {
        begin(Snapshot.SAFE_DEFAULTS_FORMAT);
        force(UNTIL_HEARD);
        assertThat(log.hold("x").deadlineMillis()).isEqualTo(TTL_MILLIS + FORCED_STOP_MILLIS);
        assertThat(log.machine().startingDeadlines()).isEmpty();

        end(Way.REMOVE_USER, UNTIL_HEARD);
        log.apply(other.detach("x", log.token(next), HOUR, 7));
        log.apply(new Command.ForceDelete(X));

        assertThat(log.machine().lock(X)).isEmpty();
    }
}
