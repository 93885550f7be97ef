package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.net.TestRelay.Line;
import io.raftlock.server.session.KeepAliveReply;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;

/** A client moves between connections, and keeps those that it has left as spares. */
class MovesTest {
    private static final Request STAND_BY = new Request.StandBy();

    private final TestRelay nodes = new TestRelay(/* isEncrypted= */ false);
    private final TestLeader leader = nodes.leader;
    private final Request.OpenSession opening = leader.opening();

    private SessionId open(Line line) {
        return ((Response.SessionOpened) line.ask(opening)).session();
    }

    private Request attach(SessionId session) {
        return new Request.Attach(session, opening.secret());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateAttachOrOpenSessionTakesNoPushesAndEndsItsStream(boolean isAttach) {
        Line paused = nodes.relayed(1);
        Line current = nodes.direct(2);
        SessionId session = open(current);
        paused.ask(isAttach ? attach(session) : opening);
        assertThat(paused.reachesLeader()).isFalse();

        leader.log.apply(new Command.CloseSession(session, opening.secret()));
        nodes.settle();
        assertThat(current.pushes).singleElement().isInstanceOf(Response.SessionEnded.class);
        assertThat(paused.pushes).containsExactly(new Response.NotLeader(""));
    }

    @Test
    void aLateAttachDoesNotCloseTheCurrentConnectionForTheQuota() {
        allowOneConnection();
        Line left = nodes.direct(1);
        Line current = nodes.direct(2);
        assertThat(left.ask(attach(open(current)))).isInstanceOf(Response.NotLeader.class);
        assertThat(current.served.isClosed()).isFalse();
    }

    @Test
    void aLaterAttachEndsASupersededStreamButNoDirectConnection() {
        Line first = nodes.relayed(1);
        SessionId session = open(first);
        Line second = nodes.direct(2);
        assertThat(second.ask(attach(session))).isEqualTo(new Response.Attached(session));
        assertThat(first.reachesLeader()).isFalse();

        assertThat(first.use(3).ask(attach(session))).isEqualTo(new Response.Attached(session));
        assertThat(leader.sessions.connectionOf(session).isRelayed()).isTrue();
        assertThat(second.served.isClosed()).isFalse();
    }

    @Test
    void aClientThatDoesNotCountItsMovesCanAlwaysAttach() {
        SessionId session = open(nodes.direct(5));
        assertThat(leader.connect().ask(attach(session))).isEqualTo(new Response.Attached(session));
    }

    @Test
    void aFollowerAnswersStandByWithoutTheLeader() {
        Line line = nodes.relayed(1);
        nodes.wires.dialer.isStalled = true;
        assertThat(line.ask(STAND_BY))
                .isEqualTo(new Response.Route(1, "127.0.0.1:7402", false, true));
        assertThat(line.isSpare).isTrue();
        assertThat(line.use(2).isSpare).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void standByRenewsNoSessionAndGivesUpItsPushes(boolean isRelayed) {
        Line line = isRelayed ? nodes.relayed(1) : nodes.direct(1);
        SessionId session = open(line);
        // The leader's time stands still in this test, so the last message is dated back.
        long heardNanos = leader.clock.leaderNanos() - 1;
        ClientConnection served = leader.sessions.connectionOf(session);
        leader.sessions.attach(session, served).messageReceived(served, heardNanos);
        line.ask(STAND_BY);
        line.ask(STAND_BY);
        assertThat(leader.sessions.lastHeardNanos(session)).hasValue(heardNanos);
        assertThat(leader.sessions.connectionOf(session)).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSpareDoesNotCountAgainstTheConnectionQuota(boolean isRelayed) {
        allowOneConnection();
        Line left = isRelayed ? nodes.relayed(1) : nodes.direct(1);
        open(left);
        Line current = nodes.direct(2);
        assertThat(current.ask(opening)).isInstanceOf(Response.Refused.class);
        left.ask(STAND_BY);
        assertThat(current.ask(opening)).isInstanceOf(Response.SessionOpened.class);
    }

    /** The next client can be quicker than the end of a relayed connection. */
    @Test
    void aConnectionWhoseSessionIsClosedDoesNotCountEither() {
        allowOneConnection();
        Line first = nodes.relayed(1);
        first.ask(new Request.CloseSession(open(first), opening.secret()));

        assertThat(nodes.direct(1).ask(leader.opening()))
                .isInstanceOf(Response.SessionOpened.class);
    }

    @Test
    void aSpareStillGetsTheAnswerToItsLastKeepAlive() {
        List<KeepAliveReply> pending = new ArrayList<>();
        leader.keepAlives = pending::add;
        Line line = nodes.relayed(1);
        SessionId session = open(line);
        long call = line.send(new Request.KeepAlive(session, List.of()));
        line.ask(STAND_BY);
        pending.forEach(KeepAliveReply::alive);
        assertThat(line.answerTo(call)).isInstanceOf(Response.KeptAlive.class);
        assertThat(leader.sessions.connectionOf(session)).isNull();
        assertThat(line.pushes).isEmpty();
    }

    private void allowOneConnection() {
        Quota quota = new Quota(Quota.Scope.CLIENT, "c", Quota.Resource.CONNECTIONS, 1);
        leader.log.apply(new Command.SetQuota(quota));
        nodes.settle();
    }
}
