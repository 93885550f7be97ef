package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Leadership;
import io.raftlock.server.net.TestRelay.Line;
import io.raftlock.server.relay.RelayLink;
import io.raftlock.server.relay.TestWires;
import io.raftlock.server.wire.BufferBudget;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Which streams a follower opens and a leader serves, and how they end. */
class RelayedClientsTest {
    private static final Login LOGIN = new Login("app", "secret");
    private static final Request QUERY = new Request.Describe(new LockName("x"));
    private static final Caller NOBODY = new Caller("here", "", "", "", false);
    private static final int VERSION = ProtocolLimits.NEWEST_VERSION;

    private final TestRelay nodes = new TestRelay(/* isEncrypted= */ false);

    private void addUser() {
        nodes.leader.log.apply(
                new Command.ChangeUser(new UserChange.Add("app", Login.hash("secret"))));
    }

    private Line user() {
        return nodes.new Line(nodes.follower, "").greet(LOGIN).use(1);
    }

    @Test
    void aClientThatLeavesAnswersUnreadGetsNoMoreAnswersToQueries() {
        Line client = nodes.direct(1);
        client.isBacklogged = true;
        assertThat(((Response.Refused) client.ask(QUERY)).code()).isEqualTo(ErrorCode.BUSY);

        client.isBacklogged = false;
        assertThat(client.ask(QUERY)).isInstanceOf(Response.LockFree.class);
    }

    @Test
    void aGatewaysLinkCarriesOnlyTheClientsOfItsThreadAndItsLossEndsOnlyTheirStreams() {
        TestWires own = nodes.dialOwnLink();
        Line other = CompletableFuture.supplyAsync(() -> nodes.relayed(1)).join();
        Line caller = nodes.relayed(1);

        assertThat(other.ask(QUERY)).isInstanceOf(Response.LockFree.class);
        long call = caller.send(QUERY);
        assertThat(caller.answerTo(call)).isNull();
        own.settle();
        assertThat(caller.answerTo(call)).isInstanceOf(Response.LockFree.class);

        own.dialer.close();
        own.settle();
        assertThat(caller.pushes).containsExactly(new Response.NotLeader(""));
        assertThat(other.pushes).isEmpty();
        assertThat(caller.use(2).ask(QUERY)).isInstanceOf(Response.LockFree.class);
    }

    @Test
    void aGatewaysLinkAloneOffersNoRoute() {
        TestWires _ = nodes.dialOwnLink();
        Line client = nodes.relayed(1);

        nodes.wires.dialer.close();
        nodes.settle();

        assertThat(client.pushes).endsWith(new Response.Route(1, "127.0.0.1:7402", false, false));
    }

    @Test
    void anAbortedConnectionDropsTheRequestsThatStillWaitForTheRelay() {
        Line client = nodes.relayed(1);
        nodes.wires.dialer.isStalled = true;
        for (int count = 0; count < 2_000; count++) {
            client.send(new Request.Describe(new LockName("x".repeat(500))));
        }
        client.send(
                new Request.OpenSession(
                        new SessionSecret(1, 2), 10_000, new ClientMetadata("late", "host", 1)));

        client.served.abort();
        nodes.wires.dialer.isStalled = false;
        nodes.settle();

        assertThat(nodes.leader.log.<Boolean>read(state -> state.snapshot().sessions().isEmpty()))
                .isTrue();
    }

    /** Whether the leader answers on a stream that a member opens without checks of its own. */
    private static boolean isServed(boolean isLinkEncrypted, StreamHeader header) {
        TestWires wires = new TestWires();
        wires.isEncrypted = isLinkEncrypted;
        FrontEnd leader = new TestLeader().frontEnd;
        wires.acceptor.listener =
                leader.enableRelays(1, BufferBudget.OF_PROCESS).accepted(wires.acceptor);
        leader.leaderStarted(2);
        RelayLink link =
                new RelayLink(
                        wires.dialer, BufferBudget.OF_PROCESS, /* isDialer= */ true, () -> {});
        wires.dialer.listener = link;
        List<String> events = new ArrayList<>();
        RelayLink.Receiver receiver =
                new RelayLink.Receiver() {
                    @Override
                    public void received(ByteBuf frame) {
                        events.add("answered");
                    }

                    @Override
                    public void allRead() {}

                    @Override
                    public void closed() {
                        events.add("closed");
                    }
                };
        RequestFrame status =
                new RequestFrame(ProtocolLimits.DEFAULT_GROUP, 1, new Request.Status());
        link.open(header.encode(), receiver).write(out -> FramePipeline.writeFrame(status, out));
        link.flush();
        wires.settle();
        assertThat(events).hasSize(1);
        return events.contains("answered");
    }

    @Test
    void aLeaderTakesNothingOfATlsClientFromAPlaintextLink() {
        Caller certified = new Caller("here", "app", "", "", false);
        Caller withSecret = Caller.of("here", "", LOGIN, false);
        assertThat(isServed(false, new StreamHeader(2, 1, VERSION, false, certified))).isFalse();
        assertThat(isServed(false, new StreamHeader(2, 1, VERSION, true, withSecret))).isFalse();
        assertThat(isServed(false, new StreamHeader(2, 1, VERSION, false, withSecret))).isTrue();
        assertThat(isServed(true, new StreamHeader(2, 1, VERSION, true, certified))).isTrue();
    }

    @Test
    void aFollowerSendsNothingOfATlsClientOverAPlaintextLink() {
        long sentBytes = nodes.wires.dialer.sentBytes;
        Line client = nodes.new Line(nodes.follower, "app").greet(LOGIN);
        assertThat(client.pushes)
                .containsExactly(new Response.Route(1, "127.0.0.1:7402", false, false));
        assertThat(client.ask(new Request.Relay(1, 1))).isInstanceOf(Response.NotLeader.class);
        assertThat(client.reachesLeader()).isFalse();
        assertThat(nodes.wires.dialer.sentBytes).isEqualTo(sentBytes);

        TestRelay secured = new TestRelay(/* isEncrypted= */ true);
        assertThat(secured.new Line(secured.follower, "app").greet(LOGIN).use(1).reachesLeader())
                .isTrue();
    }

    @Test
    void aStreamOfAnotherTermOrANewerProtocolIsRefused() {
        assertThat(isServed(false, new StreamHeader(1, 1, VERSION, false, NOBODY))).isFalse();
        assertThat(isServed(false, new StreamHeader(3, 1, VERSION, false, NOBODY))).isFalse();
        assertThat(isServed(false, new StreamHeader(2, 1, VERSION + 1, false, NOBODY))).isFalse();
        assertThat(nodes.relayed(1).ask(new Request.Relay(2, 2)))
                .isInstanceOf(Response.NotLeader.class);
    }

    @Test
    void aMemberAtItsCapLosesItsOldestUnauthenticatedStreamAndNeverThatOfAUser() {
        addUser();
        Line first = user();
        Line olderStranger = nodes.relayed(1);
        Line stranger = nodes.relayed(1);
        Line second = user();
        assertThat(Stream.of(first, olderStranger, stranger, second).map(Line::reachesLeader))
                .containsExactly(true, false, true, true);

        Line third = user();
        assertThat(Stream.of(first, second, third, stranger, user()).map(Line::reachesLeader))
                .containsExactly(true, true, true, false, false);

        first.close();
        nodes.settle();
        assertThat(user().reachesLeader()).isTrue();
    }

    @Test
    void onlyAnAuthenticatedStreamGetsTheFullWindow() {
        addUser();
        Line stranger = nodes.relayed(1);
        Line user = user();
        nodes.wires.acceptor.isStalled = true;
        assertThat(bytesOfAFlood(stranger)).isLessThan(8_000);
        assertThat(bytesOfAFlood(user)).isGreaterThan(16_000);
    }

    private long bytesOfAFlood(Line client) {
        long before = nodes.wires.dialer.sentBytes;
        for (int count = 0; count < 1_000; count++) {
            client.send(QUERY);
        }
        nodes.settle();
        return nodes.wires.dialer.sentBytes - before;
    }

    @Test
    void aStrangerCannotFillTheLinkByAskingAgainWithALongName() {
        Line client = nodes.new Line(nodes.follower, "").greet(new Login("x".repeat(60_000), "s"));
        long before = nodes.wires.dialer.sentBytes;
        for (int move = 1; move <= 1_000; move++) {
            client.send(new Request.Relay(1, move));
            client.send(QUERY);
        }
        nodes.settle();
        assertThat(nodes.wires.dialer.sentBytes - before).isLessThan(2_000);
    }

    @Test
    void aPausedRelayCannotHandOldRequestsToALaterTerm() {
        Line client = nodes.relayed(1);
        nodes.wires.dialer.isStalled = true;
        nodes.wires.acceptor.isStalled = true;
        Request.OpenSession opening = nodes.leader.opening();
        long call = client.send(opening);
        nodes.leader.frontEnd.leaderStopped();
        nodes.leader.log.setLeadership(new Leadership("LEADER", 2, true, "n1"));
        nodes.leader.frontEnd.leaderStarted(2);
        nodes.wires.dialer.isStalled = false;
        nodes.settle();
        assertThat(nodes.leader.log.read(state -> state.snapshot().sessions()).size()).isZero();

        nodes.wires.acceptor.isStalled = false;
        assertThat(client.answerTo(call)).isInstanceOf(Response.Unknown.class);
        assertThat(client.pushes)
                .startsWith(new Response.NotLeader(""))
                .endsWith(new Response.Route(2, "127.0.0.1:7402", false, true));
        assertThat(client.served.isClosed()).isFalse();
    }

    @Test
    void theRequestsOfALostLinkHaveAnUnknownOutcomeAndAreNoLongerInFlight() {
        Line client = nodes.relayed(1);
        nodes.wires.dialer.isStalled = true;
        List<Long> calls =
                Stream.generate(() -> client.send(QUERY))
                        .limit(ProtocolLimits.MAX_UNANSWERED_REQUESTS)
                        .toList();
        assertThat(client.ask(QUERY)).isInstanceOf(Response.Refused.class);

        nodes.wires.advance(3_000);
        assertThat(calls).map(client::answerTo).hasOnlyElementsOfType(Response.Unknown.class);
        assertThat(client.ask(QUERY)).isInstanceOf(Response.NotLeader.class);
        assertThat(client.pushes).endsWith(new Response.Route(1, "127.0.0.1:7402", false, false));
    }

    @Test
    void theLastRequestOfAClientThatHasGoneStillArrives() {
        Line client = nodes.relayed(1);
        nodes.wires.dialer.isStalled = true;
        client.send(QUERY);
        client.send(nodes.leader.opening());
        client.close();
        nodes.settle();
        nodes.wires.dialer.isStalled = false;
        nodes.settle();
        assertThat(nodes.leader.log.read(state -> state.snapshot().sessions()).size()).isOne();
    }

    @Test
    void aRelayedSessionMayBeSilentForLongerThanAConnectionWithoutOne() {
        Line holder = nodes.relayed(1);
        Line idler = nodes.relayed(1);
        holder.ask(nodes.leader.opening());
        nodes.wires.advance(Duration.ofMinutes(16).toMillis());
        assertThat(holder.served.isClosed()).isFalse();
        assertThat(idler.served.isClosed()).isTrue();
    }
}
