package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, their rights and their sessions. */
class AccessTest {
    private static final Outcome DONE = new Outcome.Done();
    private static final Outcome DENIED = new Outcome.Refused(ErrorCode.DENIED);
    private static final String HASH = Login.hash("a secret");

    private final TestLog log = new TestLog();
    private long sessions;

    @BeforeEach
    void allNodesKnowUsers() {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
    }

    private Outcome change(UserChange change) {
        return log.apply(new Command.ChangeUser(change));
    }

    private Outcome add(String name) {
        return change(new UserChange.Add(name, name.equals("anyone") ? "" : HASH));
    }

    private Outcome grant(String name, Right.Action action, String prefix) {
        return change(new UserChange.Grant(name, new Right(action, prefix)));
    }

    private Outcome revoke(String name, Right.Action action, String prefix) {
        return change(new UserChange.Revoke(name, new Right(action, prefix)));
    }

    private long idOf(String name) {
        return log.machine().access().find(name).id();
    }

    private Command.OpenSession opening(long user) {
        return new Command.OpenSession(
                new SessionSecret(8, ++sessions), 10_000, new ClientMetadata("", "", 0), user);
    }

    private TestSession open(String user) {
        Command.OpenSession open = opening(idOf(user));
        return new TestSession(((Outcome.SessionOpened) log.apply(open)).session(), open.secret());
    }

    @Test
    void withoutUsersEverybodyMayUseAllLocks() {
        assertThat(log.machine().access().isOn()).isFalse();
        assertThat(log.apply(log.open().acquire("k"))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void theFirstUserAdministersTheClusterAndTheOthersBeginWithoutRights() {
        add("ops");
        add("billing");
        assertThat(log.machine().access().isOn()).isTrue();
        assertThat(log.machine().access().find("ops").rights())
                .containsExactly(Right.ADMINISTER_ALL);
        assertThat(log.machine().access().find("billing").rights()).isEmpty();
        assertThat(log.apply(opening(User.ANYONE.id()))).isEqualTo(DENIED);
    }

    @Test
    void aRightIsForTheLocksWithItsPrefix() {
        add("ops");
        add("billing");
        TestSession billing = open("billing");
        assertThat(log.apply(billing.acquire("orders/1"))).isEqualTo(DENIED);
        grant("billing", Right.Action.ACQUIRE, "orders/");
        assertThat(log.apply(billing.acquire("orders/1"))).isInstanceOf(Outcome.Granted.class);
        assertThat(log.apply(billing.acquire("order"))).isEqualTo(DENIED);
        assertThat(log.apply(billing.resize("stock", 5))).isEqualTo(DENIED);
        assertThat(log.apply(open("ops").acquire("stock"))).isInstanceOf(Outcome.Granted.class);
    }

    @Test
    void aRightThatIsRevokedIsGoneForTheNextCommandAndWhatIsHeldCanBeReleased() {
        add("ops");
        add("billing");
        grant("billing", Right.Action.ACQUIRE, "");
        TestSession billing = open("billing");
        Request.Acquire held = billing.acquire("k");
        log.apply(held);
        assertThat(
                        log.applyEntry(
                                new Command.ChangeUser(
                                        new UserChange.Revoke(
                                                "billing", new Right(Right.Action.ACQUIRE, ""))),
                                Command.of(billing.acquire("l")),
                                Command.of(billing.release("k", log.token(held)))))
                .containsExactly(DONE, DENIED, new Outcome.Released());
    }

    @Test
    void aWaitEndsWithTheRightToTheLockAndAHoldDoesNot() {
        add("ops");
        add("billing");
        grant("billing", Right.Action.ACQUIRE, "");
        TestSession ops = open("ops");
        TestSession billing = open("billing");
        Request.Acquire held = billing.acquire("mine");
        Request.Acquire blocks = ops.acquire("k");
        Request.Acquire waits = billing.acquire("k");
        Request.Acquire next = ops.acquire("k", 2);
        log.applyEntry(held, blocks, waits, next);
        revoke("billing", Right.Action.ACQUIRE, "");
        assertThat(log.holds(held)).isTrue();
        assertThat(log.isGone(waits)).isTrue();
        assertThat(log.apply(waits)).as("a retry").isEqualTo(DENIED);
        log.apply(ops.release("k", log.token(blocks)));
        assertThat(log.holds(next)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSessionsOfAUserEndWithItsSecret(boolean isRenewed) {
        add("ops");
        add("billing");
        grant("billing", Right.Action.ACQUIRE, "");
        TestSession ops = open("ops");
        TestSession billing = open("billing");
        log.apply(billing.acquire("k"));
        Request.Acquire next = ops.acquire("k");
        log.apply(next);
        Command late = opening(idOf("billing"));

        change(
                isRenewed
                        ? new UserChange.Renew("billing", Login.hash("another"))
                        : new UserChange.Remove("billing"));

        assertThat(log.holds(next)).isTrue();
        assertThat(log.notices())
                .contains(new Notice.SessionEnded(billing.id(), EndReason.SESSION_CLOSED))
                .hasSize(2);
        assertThat(log.apply(late)).as("opened with the old secret").isEqualTo(DENIED);
        assertThat(log.machine().sessionCount()).isEqualTo(1);
    }

    @Test
    void aLockDoesNotPassThroughSessionsThatEndTogether() {
        add("ops");
        add("billing");
        grant("billing", Right.Action.ACQUIRE, "");
        Request.Acquire held = open("billing").acquire("k");
        Request.Acquire waits = open("billing").acquire("k");
        Request.Acquire next = open("ops").acquire("k");
        log.applyEntry(held, waits, next);
        change(new UserChange.Remove("billing"));
        assertThat(log.holds(next)).isTrue();
        assertThat(log.notices())
                .filteredOn(Notice.WaiterGranted.class::isInstance)
                .extracting(Notice::session)
                .containsExactly(next.session());
    }

    @Test
    void aChangeThatComesTwiceIsMadeOnce() {
        add("ops");
        long id = idOf("ops");
        assertThat(add("ops")).isEqualTo(DONE);
        change(new UserChange.Renew("ops", Login.hash("new")));
        long renewed = idOf("ops");
        TestSession session = open("ops");
        assertThat(change(new UserChange.Renew("ops", Login.hash("new")))).isEqualTo(DONE);
        assertThat(idOf("ops")).isEqualTo(renewed).isNotEqualTo(id);
        assertThat(log.machine().lastCommand(session.id())).isPresent();
        assertThat(grant("ops", Right.Action.FREE, "a")).isEqualTo(DONE);
        assertThat(grant("ops", Right.Action.FREE, "a")).isEqualTo(DONE);
        assertThat(log.machine().access().find("ops").rights()).hasSize(2);
    }

    @Test
    void theLastAdministratorStays() {
        add("ops");
        add("billing");
        grant("billing", Right.Action.ADMINISTER, "orders/");
        add("anyone");
        grant("anyone", Right.Action.ADMINISTER, "");
        assertRefused(change(new UserChange.Remove("ops")), "\"ops\" is the last who may");
        assertRefused(revoke("ops", Right.Action.ADMINISTER, ""), "let another user do so first");
        grant("billing", Right.Action.ADMINISTER, "");
        assertThat(revoke("ops", Right.Action.ADMINISTER, "")).isEqualTo(DONE);
        assertRefused(change(new UserChange.Remove("billing")), "last");
        assertThat(change(new UserChange.Remove("ops"))).isEqualTo(DONE);
    }

    @Test
    void clientsWithoutCredentialsGoOnAsAnyoneUntilItIsRemoved() {
        TestSession client = log.open();
        assertRefused(add("ops"), "add the user \"anyone\" first");
        assertThat(add("anyone")).isEqualTo(DONE);
        assertThat(log.machine().access().isOn()).isFalse();
        add("ops");
        assertThat(log.apply(client.acquire("k"))).isInstanceOf(Outcome.Granted.class);
        assertThat(log.apply(log.open().acquire("l"))).isInstanceOf(Outcome.Granted.class);

        change(new UserChange.Remove("anyone"));
        assertThat(log.machine().sessionCount()).isZero();
        assertThat(log.apply(opening(User.ANYONE.id()))).isEqualTo(DENIED);
    }

    @Test
    void whatMakesNoSenseIsRefused() {
        add("ops");
        assertRefused(change(new UserChange.Add("ops", "")), "there is a user \"ops\" already");
        assertRefused(change(new UserChange.Remove("nobody")), "there is no user \"nobody\"");
        assertRefused(change(new UserChange.Add("", HASH)), "1 to 128 plain characters");
        assertRefused(change(new UserChange.Add("a\nb", HASH)), "1 to 128 plain characters");
        assertThat(change(new UserChange.Renew("ops", "short")))
                .isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
        assertThat(grant("ops", Right.Action.FREE, "x".repeat(513)))
                .isEqualTo(new Outcome.Refused(ErrorCode.MALFORMED));
        for (int count = 1; count < Access.MAX_RIGHTS; count++) {
            assertThat(grant("ops", Right.Action.FREE, "p" + count)).isEqualTo(DONE);
        }
        assertRefused(grant("ops", Right.Action.FREE, "p"), "64 rights, which is the limit");
    }

    private static void assertRefused(Outcome outcome, String why) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        Outcome.Refused refused = (Outcome.Refused) outcome;
        assertThat(refused.code()).isEqualTo(ErrorCode.CHANGE_REFUSED);
        assertThat(refused.detail()).contains(why);
    }
}
