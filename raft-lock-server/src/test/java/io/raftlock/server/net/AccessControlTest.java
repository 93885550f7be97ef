package io.raftlock.server.net;

import static io.raftlock.server.net.FakeAdministration.ADMIN_SECRET;
import static io.raftlock.server.net.TestLeader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSummary;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LogLines;
import io.raftlock.server.lock.Access;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Leadership;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

/** What callers are told by a cluster that has users. */
class AccessControlTest {
    private static final Login OPS = new Login("ops", "of ops");
    private static final Login BILLING = new Login("billing", "of billing");
    private static final LockName ORDERS = new LockName("orders/42");

    private final TestLeader leader =
            new TestLeader(Snapshot.OLDEST_WRITTEN_FORMAT, Long.MAX_VALUE);
    private final FakeLog log = leader.log;
    private final FrontEnd frontEnd = leader.frontEnd;

    @BeforeEach
    void addUsers() {
        change(new UserChange.Add("ops", Login.hash(OPS.secret())));
        change(new UserChange.Add("billing", Login.hash(BILLING.secret())));
        change(new UserChange.Grant("billing", new Right(Right.Action.ACQUIRE, "orders/")));
    }

    private void change(UserChange change) {
        log.apply(new Command.ChangeUser(change));
    }

    private TestClient connect(@Nullable Login login) {
        return leader.connect(login);
    }

    private static Request acquire(SessionId session, long number, String name) {
        return new Request.Acquire(
                session, number, 0, false, new LockRequest(new LockName(name), 1, 0, ""));
    }

    private static void assertDenied(Response answer, String why) {
        assertThat(answer).isEqualTo(new Response.Refused(ErrorCode.DENIED, why));
    }

    @Test
    void wrongCredentialsAreDeniedAtHelloAndTheConnectionEnds() {
        for (Login wrong : new Login[] {new Login("ops", "guessed"), new Login("nobody", "x")}) {
            TestClient client = new TestClient(frontEnd);
            assertDenied(
                    client.ask(new Request.Hello(1, 6, wrong)),
                    "authentication failed for the user \"%s\": check the name and the secret, or renew the secret"
                            .formatted(wrong.user()));
            client.advance(Duration.ofSeconds(1));
            assertThat(client.isOpen()).isFalse();
        }
    }

    @Test
    void whoShowsNothingSeesTheStatusAndNoMore() {
        TestClient stranger = TestClient.greeted(frontEnd);
        String why = "the cluster requires authentication: give the client credentials";
        assertThat(stranger.ask(new Request.Status())).isInstanceOf(Response.NodeStatus.class);
        assertDenied(stranger.ask(leader.opening()), why);
        assertDenied(stranger.ask(new Request.Describe(ORDERS)), why);
    }

    @Test
    void aUserAcquiresAndInspectsTheLocksItMay() {
        TestClient billing = connect(BILLING);
        SessionId session = leader.open(billing).session();
        billing.send(0, 50, acquire(session, 1, "orders/42"));
        assertThat(billing.push()).isInstanceOf(Response.Granted.class);
        assertThat(billing.ask(new Request.Describe(ORDERS))).isInstanceOf(Response.LockHeld.class);
        assertDenied(
                billing.ask(acquire(session, 2, "stock/1")),
                "\"billing\" may not acquire \"stock/1\"");
        assertDenied(
                billing.ask(new Request.Describe(new LockName("stock/1"))),
                "\"billing\" may not inspect \"stock/1\"");
    }

    @Test
    void aCertificateStandsForTheUserOfItsNameAndASecretGoesFirst() {
        assertThat(caller("billing", null).authenticate(access()).name()).isEqualTo("billing");
        assertThat(caller("billing", OPS).authenticate(access()).name()).isEqualTo("ops");
        assertThat(caller("stranger", null).authenticate(access())).isNull();
        assertThat(caller("stranger", null).authenticationFailure()).contains("add this user");
    }

    @Test
    void aCertificateIsRefusedOnceTheUserGetsASecretInFormat9() {
        change(new UserChange.Add("anyone", ""));
        log.apply(new Command.RaiseFormat(Snapshot.SAFE_DEFAULTS_FORMAT));
        assertThat(caller("billing", null).authenticate(access()).name()).isEqualTo("billing");
        change(new UserChange.Renew("billing", Login.hash("new")));
        assertThat(caller("billing", null).authenticate(access())).isNull();
        assertThat(caller("billing", new Login("billing", "new")).authenticate(access()).name())
                .isEqualTo("billing");
        assertThat(
                        ((Response.MarkedUsers) connect(OPS).ask(new Request.ListUsers("", "")))
                                .secretOnly())
                .containsExactly("billing");
    }

    private static Caller caller(String certificate, @Nullable Login login) {
        return Caller.of("/127.0.0.1:9", certificate, login, false);
    }

    private Access access() {
        return log.read(LockStateMachine::access);
    }

    @Test
    void aUserThatIsRemovedLosesItsSessionAndIsToldWhyItGetsNoOther() {
        TestClient billing = connect(BILLING);
        SessionId session = leader.open(billing).session();
        change(new UserChange.Remove("billing"));
        assertThat(billing.push()).isInstanceOf(Response.SessionEnded.class);
        assertThat(code(billing.ask(acquire(session, 1, "orders/42"))))
                .isEqualTo(ErrorCode.SESSION_EXPIRED);
        assertThat(((Response.Refused) billing.ask(leader.opening())).message())
                .contains("authentication failed for the user \"billing\"");
    }

    @Test
    void administratorsAreUsersWithThatRightAndWhoeverKnowsTheSecret() {
        UserChange add = new UserChange.Add("stock", "");
        assertThat(connect(OPS).ask(new Request.ChangeUser("", add)))
                .isEqualTo(new Response.Done());
        assertThat(TestClient.greeted(frontEnd).ask(new Request.ChangeUser(ADMIN_SECRET, add)))
                .isEqualTo(new Response.Done());
        assertDenied(
                connect(BILLING).ask(new Request.ChangeUser("", add)),
                "\"billing\" may not administer the cluster");
        assertDenied(
                TestClient.greeted(frontEnd).ask(new Request.ChangeUser("guessed", add)),
                "not the admin-secret");
        assertThat(
                        ((Response.Users) connect(OPS).ask(new Request.ListUsers("", "billing")))
                                .users())
                .extracting(Response.User::name)
                .containsExactly("ops", "stock");
    }

    @Test
    void aFollowerLeavesItToTheLeaderWhoAdministers() {
        log.setLeadership(new Leadership("FOLLOWER", 1, false, "n2"));
        TestClient unknownYet = connect(new Login("new", "secret"));
        assertThat(unknownYet.ask(new Request.ListUsers("", "")))
                .isEqualTo(new Response.NotLeader("127.0.0.1:7402"));
    }

    @Test
    void eachActOfAnAdministratorAndSomeRefusalsGetALine() {
        try (LogLines lines = new LogLines("io.raftlock.audit")) {
            connect(OPS).ask(new Request.ChangeUser("", new UserChange.Remove("billing")));
            assertThat(lines.lines()).hasSize(1);
            assertThat(lines.lines().get(0))
                    .startsWith("ops from ")
                    .endsWith(": removed the user \"billing\"");
            TestClient stranger = TestClient.greeted(frontEnd);
            stranger.ask(new Request.ChangeUser(ADMIN_SECRET, new UserChange.Add("stock", "")));
            assertThat(lines.lines().get(1)).startsWith("admin-secret from ");
            for (int request = 0; request < 3 * AuditLog.MAX_DENIALS_PER_MINUTE; request++) {
                stranger.ask(leader.opening());
            }
            assertThat(lines.lines()).hasSize(2 + AuditLog.MAX_DENIALS_PER_MINUTE);
            assertThat(lines.lines().get(2)).startsWith("denied anyone from ");
        }
    }

    @Test
    void listsHaveOnlyWhatTheCallerMayInspect() {
        TestClient ops = connect(OPS);
        TestClient billing = connect(BILLING);
        ops.ask(acquire(leader.open(ops).session(), 1, "stock/7"));
        billing.ask(acquire(leader.open(billing).session(), 1, "orders/42"));
        assertThat(((Response.Locks) billing.ask(new Request.ListLocks("", "", "", 9))).locks())
                .extracting(LockSummary::name)
                .containsExactly(ORDERS);
        assertThat(
                        ((Response.Sessions) billing.ask(new Request.ListSessions("", "", 9)))
                                .sessions())
                .extracting(SessionSummary::user)
                .containsExactly("billing");
        assertThat(
                        ((Response.Locks)
                                        connect(null)
                                                .ask(
                                                        new Request.ListLocks(
                                                                ADMIN_SECRET, "", "", 9)))
                                .locks())
                .hasSize(2);
        assertDenied(
                connect(null).ask(new Request.ListLocks("guess", "", "", 9)),
                "not the admin-secret");
        assertDenied(
                connect(null).ask(new Request.DescribeWaits("", "")),
                "the cluster requires authentication: give the client credentials");
    }

    @Test
    void freeingALockTakesThatRightAndEndingASessionAnAdministrator() {
        TestClient billing = connect(BILLING);
        SessionId session = leader.open(billing).session();
        billing.ask(acquire(session, 1, "orders/42"));
        Request force = new Request.ForceRelease("", ORDERS, 0, 0, "");
        Request end = new Request.EndSession("", session, "");
        assertDenied(billing.ask(force), "\"billing\" may not free \"orders/42\"");
        change(new UserChange.Grant("billing", new Right(Right.Action.FREE, "orders/")));
        assertThat(billing.ask(force)).isEqualTo(new Response.Done());
        assertDenied(billing.ask(end), "\"billing\" may not administer the cluster");
        assertThat(connect(OPS).ask(end)).isEqualTo(new Response.SessionClosed());
        assertThat(log.read(LockStateMachine::holdCount)).isZero();
    }

    @Test
    void freeingASetTakesTheRightToAllItsLocks() {
        TestClient ops = connect(OPS);
        AcquireTerms withStock = AcquireTerms.of(0, List.of(new LockName("stock")), false);
        ops.ask(
                new Request.Acquire(
                        leader.open(ops).session(),
                        1,
                        0,
                        false,
                        new LockRequest(ORDERS, 1, 0, "", LockMode.MUTEX, withStock)));
        change(new UserChange.Grant("billing", new Right(Right.Action.FREE, "orders/")));
        assertDenied(
                connect(BILLING).ask(new Request.ForceRelease("", ORDERS, 0, 0, "")),
                "\"billing\" may not free the locks that are held together with \"orders/42\"");
    }
}
