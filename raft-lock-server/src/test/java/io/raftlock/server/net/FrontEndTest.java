package io.raftlock.server.net;

import static io.raftlock.server.net.TestLeader.code;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.KeepAliveReply;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** What clients see of a node, with the log, the ticker and the network in memory. */
class FrontEndTest {
    private static final LockName ORDERS = new LockName("orders/42");

    private final TestLeader leader = new TestLeader();
    private final FakeLog log = leader.log;
    private final FrontEnd frontEnd = leader.frontEnd;
    private final List<KeepAliveReply> keepAlives = new ArrayList<>();

    @BeforeEach
    void collectKeepAlives() {
        leader.keepAlives = keepAlives::add;
    }

    @Test
    void aNodeThatHasNotLoadedTheUsersTrustsNoCaller() {
        assertThat(TestClient.greeted(frontEnd).isIdentified()).isTrue();

        log.isCaughtUp = false;

        assertThat(TestClient.greeted(frontEnd).isIdentified()).isFalse();
    }

    @Test
    void theFirstFrameHasToBeHello() {
        TestClient client = new TestClient(frontEnd);
        client.send(0, 1, new Request.Status());
        assertThat(client.isOpen()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, upgrade the client to raft-lock 0.5.0 or later",
        "1, 5, upgrade the client to raft-lock 0.5.0 or later",
        "7, 8, upgrade the node"
    })
    void aClientOfAnotherVersionIsToldWhatToUpgradeAndChangesNothing(
            int min, int max, String advice) {
        TestClient client = new TestClient(frontEnd);
        Response answer = client.ask(new Request.Hello(min, max));
        assertThat(code(answer)).isEqualTo(ErrorCode.UNSUPPORTED_VERSION);
        assertThat(((Response.Refused) answer).message()).endsWith(advice);
        // An old client closes the connection at a push that it does not know.
        assertThat(client.announcements).isEmpty();

        long appliedIndex = log.read(LockStateMachine::appliedIndex);
        client.send(0, 2, open(1, 5_000));
        assertThat(client.isOpen()).isFalse();
        assertThat(log.<Long>read(LockStateMachine::appliedIndex)).isEqualTo(appliedIndex);
    }

    @ParameterizedTest
    @CsvSource({"1, 6", "2, 6", "6, 6", "6, 9"})
    void aClientThatOffersThisVersionHearsOfTheClusterAndItsRoute(int min, int max) {
        TestClient client = new TestClient(frontEnd);
        assertThat(client.ask(new Request.Hello(min, max)))
                .isEqualTo(new Response.Welcome(6, "n1"));
        assertThat(client.announcements)
                .hasExactlyElementsOfTypes(Response.ClusterIdentity.class, Response.Route.class);
    }

    @Test
    void anyNodeTellsItsMembers() {
        log.setLeadership(new Leadership("FOLLOWER", 1, false, "n2"));
        assertThat(TestClient.greeted(frontEnd).ask(new Request.Members()))
                .isEqualTo(new Response.Members("127.0.0.1:7101", List.of("127.0.0.1:7101")));
    }

    @Test
    void bytesThatAreNoRequestCloseTheConnection() {
        TestClient client = TestClient.greeted(frontEnd);
        client.sendBytes(Unpooled.buffer().writeInt(3).writeByte(99).writeShort(0));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void aFrameOverTheLimitClosesTheConnection() {
        TestClient client = TestClient.greeted(frontEnd);
        client.sendBytes(Unpooled.buffer().writeInt(ProtocolLimits.MAX_FRAME_BYTES + 1));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void anotherLockGroupIsRefused() {
        assertThat(code(TestClient.greeted(frontEnd).ask(7, new Request.Status())))
                .isEqualTo(ErrorCode.MALFORMED);
    }

    @Test
    void aNodeThatDoesNotLeadNamesTheLeader() {
        log.setLeadership(new Leadership("FOLLOWER", 2, false, "n2"));
        assertThat(TestClient.greeted(frontEnd).ask(open(1, 5_000)))
                .isEqualTo(new Response.NotLeader("127.0.0.1:7402"));
    }

    @Test
    void aNodeAnswersForItsStatusWhetherItLeadsOrNot() {
        log.setLeadership(new Leadership("FOLLOWER", 2, false, "n2"));
        assertThat(TestClient.greeted(frontEnd).ask(new Request.Status()))
                .isInstanceOf(Response.NodeStatus.class);
    }

    @Test
    void aTtlOutOfTheBoundsOfTheNodeIsRefusedBeforeItIsProposed() {
        log.answerWith(new Verdict.Unknown("must not be asked"));
        assertThat(code(TestClient.greeted(frontEnd).ask(open(1, 60_001))))
                .isEqualTo(ErrorCode.INVALID_TTL);
    }

    @Test
    void aGrantIsPushedToTheWaiterWhenTheHolderReleases() {
        TestClient a = TestClient.greeted(frontEnd);
        TestClient b = TestClient.greeted(frontEnd);
        SessionId sa = openSession(a, 1);
        SessionId sb = openSession(b, 2);
        Response.Granted first = (Response.Granted) a.ask(acquire(sa, 1, true));
        assertThat(b.ask(acquire(sb, 1, true))).isEqualTo(new Response.Queued(1));
        assertThat(a.ask(new Request.Release(sa, 2, 1, ORDERS, 1, first.grant().token())))
                .isEqualTo(new Response.Released());
        Response.Granted second = (Response.Granted) b.push();
        assertThat(second.grant().number()).isEqualTo(1);
        assertThat(second.grant().token()).isGreaterThan(first.grant().token());
        assertThat(a.push()).isNull();
    }

    @Test
    void aConnectionThatSpeaksForANewSessionIsToldNothingOfTheOneBefore() {
        Runnable release = lockByAnother();
        TestClient client = TestClient.greeted(frontEnd);
        waitIn(client);
        openSession(client, 3);
        release.run();
        assertThat(client.push()).isNull();
    }

    @Test
    void anAttachThatWasLateOnItsWayDoesNotSilenceTheConnectionThatTookItsPlace() {
        Runnable release = lockByAnother();
        TestClient left = TestClient.greeted(frontEnd);
        TestClient next = TestClient.greeted(frontEnd);
        SessionId waiting = waitIn(next);
        left.ask(new Request.Attach(waiting, secret(2)));
        left.close();
        next.send(0, 77, new Request.KeepAlive(waiting, List.of()));
        release.run();
        assertThat(next.push()).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aSessionThatIsOpenedForAConnectionThatHasGoneIsReachedByTheNextThatSpeaksForIt() {
        Runnable release = lockByAnother();
        TestClient next = TestClient.greeted(frontEnd);
        SessionId waiting = waitIn(next);
        TestClient left = TestClient.greeted(frontEnd);
        log.delay();
        left.send(0, 77, open(2, 5_000));
        left.close();
        log.applyDelayed();
        next.send(0, 78, new Request.KeepAlive(waiting, List.of()));
        release.run();
        assertThat(next.push()).isInstanceOf(Response.Granted.class);
    }

    /** Has another client take the lock. Returns what makes that client release it. */
    private Runnable lockByAnother() {
        TestClient other = TestClient.greeted(frontEnd);
        SessionId holder = openSession(other, 1);
        Response.Granted held = (Response.Granted) other.ask(acquire(holder, 1, true));
        return () -> other.ask(new Request.Release(holder, 2, 1, ORDERS, 1, held.grant().token()));
    }

    /** Has the client wait for the lock. Returns its session. */
    private static SessionId waitIn(TestClient client) {
        SessionId waiting = openSession(client, 2);
        assertThat(client.ask(acquire(waiting, 1, true))).isEqualTo(new Response.Queued(1));
        return waiting;
    }

    @Test
    void anybodyIsToldWhoHoldsALock() {
        TestClient stranger = TestClient.greeted(frontEnd);
        assertThat(stranger.ask(new Request.Describe(ORDERS))).isEqualTo(new Response.LockFree());
        TestClient a = TestClient.greeted(frontEnd);
        SessionId sa = openSession(a, 1);
        Response.Granted held = (Response.Granted) a.ask(acquire(sa, 1, true));
        TestClient b = TestClient.greeted(frontEnd);
        b.ask(acquire(openSession(b, 2), 1, true));
        assertThat(stranger.ask(new Request.Describe(ORDERS)))
                .isEqualTo(
                        new Response.LockHeld(
                                held.grant().token(),
                                sa,
                                new ClientMetadata("test", "localhost", 1),
                                "",
                                1));
    }

    @Test
    void aLeaderThatWasDeposedAndDoesNotKnowItNamesNoHolder() {
        TestClient a = TestClient.greeted(frontEnd);
        a.ask(acquire(openSession(a, 1), 1, true));
        log.depose();
        assertThat(a.ask(new Request.Describe(ORDERS))).isInstanceOf(Response.NotLeader.class);
    }

    @Test
    void aRequestOnAConnectionThatIsNotAttachedIsRefused() {
        SessionId session = openSession(TestClient.greeted(frontEnd), 1);
        TestClient stranger = TestClient.greeted(frontEnd);
        assertThat(code(stranger.ask(acquire(session, 1, true)))).isEqualTo(ErrorCode.DENIED);
        assertThat(code(stranger.ask(new Request.KeepAlive(session, List.of()))))
                .isEqualTo(ErrorCode.DENIED);
    }

    @Test
    void attachNeedsTheSecretOfTheSession() {
        SessionId session = openSession(TestClient.greeted(frontEnd), 1);
        TestClient other = TestClient.greeted(frontEnd);
        assertThat(code(other.ask(new Request.Attach(session, new SessionSecret(9, 9)))))
                .isEqualTo(ErrorCode.DENIED);
        assertThat(other.ask(new Request.Attach(session, secret(1))))
                .isEqualTo(new Response.Attached(session));
        assertThat(other.ask(acquire(session, 1, true))).isInstanceOf(Response.Granted.class);
    }

    @Test
    void aSessionThatThisNodeDoesNotKnowIsCalledGoneByAMajorityOnly() {
        TestClient client = TestClient.greeted(frontEnd);
        client.send(0, 77, new Request.Attach(new SessionId(4711), secret(1)));
        assertThat(client.push()).isNull();
        keepAlives.get(0).unconfirmed();
        assertThat(client.push()).isEqualTo(new Response.NotLeader(""));
        client.send(0, 78, new Request.Attach(new SessionId(4711), secret(1)));
        keepAlives.get(1).expired();
        assertThat(code(client.push())).isEqualTo(ErrorCode.SESSION_EXPIRED);
    }

    @Test
    void aKeepAliveTellsWhatBecameOfTheAcquiresItAsksAfter() {
        TestClient a = TestClient.greeted(frontEnd);
        SessionId sa = openSession(a, 1);
        TestClient b = TestClient.greeted(frontEnd);
        SessionId sb = openSession(b, 2);
        Response.Granted held = (Response.Granted) a.ask(acquire(sa, 1, true));
        b.ask(acquire(sb, 1, true));
        a.send(0, 50, new Request.KeepAlive(sa, List.of(1L, 2L)));
        b.send(0, 50, new Request.KeepAlive(sb, List.of(1L)));
        keepAlives.forEach(KeepAliveReply::alive);
        Response.KeptAlive keptA = (Response.KeptAlive) a.push();
        assertThat(keptA.grants()).containsExactly(held.grant());
        assertThat(keptA.gone()).containsExactly(2L);
        Response.KeptAlive keptB = (Response.KeptAlive) b.push();
        assertThat(keptB.grants()).isEmpty();
        assertThat(keptB.gone()).isEmpty();
    }

    @Test
    void aKeepAliveThatAsksAfterTooManyAcquiresIsRefused() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionId session = openSession(client, 1);
        Response.Granted held = (Response.Granted) client.ask(acquire(session, 1, true));
        int most = ProtocolLimits.MAX_PENDING_PER_KEEP_ALIVE;
        assertThat(code(client.ask(keepAlive(session, most + 1)))).isEqualTo(ErrorCode.MALFORMED);
        assertThat(keepAlives).isEmpty();

        client.send(0, 50, keepAlive(session, most));
        keepAlives.forEach(KeepAliveReply::alive);
        assertThat(((Response.KeptAlive) client.push()).grants())
                .hasSize(most)
                .containsOnly(held.grant());
    }

    /** Makes a keep-alive that asks for the first acquire so many times. */
    private static Request keepAlive(SessionId session, int times) {
        return new Request.KeepAlive(session, Collections.nCopies(times, 1L));
    }

    @Test
    void aSessionThatEndsIsToldAndForgotten() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionId session = openSession(client, 1);
        assertThat(leader.sessions.lastHeardNanos(session)).isPresent();
        log.apply(new Command.ExpireSession(session, session.value()));
        assertThat(client.push())
                .isEqualTo(new Response.SessionEnded(session, EndReason.SESSION_EXPIRED));
        assertThat(leader.sessions.lastHeardNanos(session)).isEmpty();
    }

    @Test
    void aConnectionOnWhichNobodyAnswersTheEndOfItsSessionIsClosed() {
        TestClient gone = TestClient.greeted(frontEnd);
        TestClient back = TestClient.greeted(frontEnd);
        SessionId first = openSession(gone, 1);
        SessionId second = openSession(back, 2);
        log.apply(new Command.ExpireSession(first, first.value()));
        log.apply(new Command.ExpireSession(second, second.value()));
        openSession(back, 3);
        gone.advance(Duration.ofSeconds(2));
        back.advance(Duration.ofSeconds(2));
        assertThat(gone.isOpen()).isFalse();
        assertThat(back.isOpen()).isTrue();
    }

    @Test
    void whoLeadsNoMoreSendsItsClientsAway() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionId session = openSession(client, 1);
        log.setLeadership(new Leadership("FOLLOWER", 2, false, "n2"));
        frontEnd.leaderStopped();
        assertThat(client.push()).isEqualTo(new Response.NotLeader("127.0.0.1:7402"));
        assertThat(leader.sessions.lastHeardNanos(session)).isEmpty();
        log.setLeadership(new Leadership("LEADER", 3, true, "n1"));
        assertThat(code(client.ask(acquire(session, 1, true)))).isEqualTo(ErrorCode.DENIED);
    }

    @Test
    void whoWaitsHereForALeaderIsToldAsSoonAsOneIsHeardOf() {
        log.setLeadership(new Leadership("FOLLOWER", 2, false, ""));
        TestClient client = TestClient.greeted(frontEnd);
        assertThat(client.ask(open(1, 5_000))).isEqualTo(new Response.NotLeader(""));
        log.setLeadership(new Leadership("FOLLOWER", 3, false, "n2"));
        frontEnd.leaderHeard();
        assertThat(client.push()).isEqualTo(new Response.NotLeader("127.0.0.1:7402"));
        log.setLeadership(new Leadership("LEADER", 4, true, "n1"));
        frontEnd.leaderHeard();
        assertThat(client.push()).isEqualTo(new Response.NotLeader("127.0.0.1:7401"));
        assertThat(client.ask(open(1, 5_000))).isInstanceOf(Response.SessionOpened.class);
    }

    @Test
    void eachVerdictHasItsAnswer() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionId session = openSession(client, 1);
        log.answerWith(new Verdict.Unknown("lost sight of it"));
        assertThat(client.ask(acquire(session, 1, true)))
                .isEqualTo(new Response.Unknown("lost sight of it"));
        log.answerWith(new Verdict.NotLeader());
        assertThat(client.ask(acquire(session, 1, true))).isEqualTo(new Response.NotLeader(""));
        log.answerWith(new Verdict.Busy());
        assertThat(client.refusedBusy()).isZero();
        assertThat(code(client.ask(acquire(session, 1, true)))).isEqualTo(ErrorCode.BUSY);
        assertThat(client.refusedBusy()).isEqualTo(1);
        log.answerWith(null);
        assertThat(client.ask(acquire(session, 1, true))).isInstanceOf(Response.Granted.class);
        assertThat(client.ask(new Request.CancelAcquire(session, 2, 1, 1)))
                .isEqualTo(new Response.Cancelled());
        assertThat(client.ask(new Request.CloseSession(session, secret(1))))
                .isEqualTo(new Response.SessionClosed());
    }

    @Test
    void requestsWithoutAnswerAreBounded() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionId session = openSession(client, 1);
        for (int call = 0; call < ProtocolLimits.MAX_UNANSWERED_REQUESTS; call++) {
            client.send(0, 100 + call, new Request.KeepAlive(session, List.of()));
        }
        assertThat(client.push()).isNull();
        client.send(0, 1, new Request.KeepAlive(session, List.of()));
        assertThat(code(client.push())).isEqualTo(ErrorCode.BUSY);
        assertThat(client.refusedBusy()).isEqualTo(1);
        keepAlives.forEach(KeepAliveReply::alive);
        assertThat(client.push()).isInstanceOf(Response.KeptAlive.class);
    }

    @Test
    void aConnectionThatBreaksLeavesWhenTheSessionWasHeard() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionId session = openSession(client, 1);
        client.close();
        assertThat(leader.sessions.lastHeardNanos(session)).isPresent();
        log.apply(new Command.ExpireSession(session, session.value()));
        assertThat(leader.sessions.lastHeardNanos(session)).isEmpty();
    }

    private static SessionId openSession(TestClient client, long secret) {
        return ((Response.SessionOpened) client.ask(open(secret, 5_000))).session();
    }

    private static Request open(long secret, long ttlMillis) {
        return new Request.OpenSession(
                secret(secret), ttlMillis, new ClientMetadata("test", "localhost", 1));
    }

    private static SessionSecret secret(long low) {
        return new SessionSecret(0, low);
    }

    private static Request acquire(SessionId session, long number, boolean queue) {
        return new Request.Acquire(
                session, number, number - 1, queue, new LockRequest(ORDERS, 1, 0, ""));
    }

    @Test
    void credentialsAreAcceptedOnlyDirectlyAfterAnAnonymousHello() {
        Login login = new Login("billing", "secret");
        Request authenticate = new Request.Authenticate(login);
        TestClient inTime = new TestClient(frontEnd);
        inTime.ask(new Request.Hello(1, 6));
        assertThat(inTime.ask(authenticate)).isEqualTo(new Response.Welcome(6, "n1"));

        TestClient late = new TestClient(frontEnd);
        late.ask(new Request.Hello(1, 6));
        late.ask(new Request.DescribeExposure());
        TestClient loggedIn = new TestClient(frontEnd);
        loggedIn.ask(new Request.Hello(1, 6, login));
        for (TestClient each : List.of(inTime, late, loggedIn)) {
            assertThat(each.ask(authenticate)).isInstanceOf(Response.Refused.class);
        }
    }
}
