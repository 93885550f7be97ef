package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.raftlock.harness.cluster.ScriptedNode;
import io.raftlock.io.HostPort;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Requests for the leader through a load balancer, and with credentials. */
class LeaderCallsTest {
    private static final Request READ = new Request.ReadBackup("secret", 0, 0);
    private static final Response SERVED = new Response.Done();
    private static final Response WELCOME = new Response.Welcome(6, "n1");

    private final AtomicInteger connections = new AtomicInteger();

    /** Acts as a balancer that picks the leader for each fifth connection. */
    private ScriptedNode balancer(String leaderAddress) {
        return new ScriptedNode(
                request -> {
                    if (request instanceof Request.Hello) {
                        connections.incrementAndGet();
                        return Optional.of(WELCOME);
                    }
                    return Optional.of(
                            connections.get() % 5 == 0
                                    ? SERVED
                                    : new Response.NotLeader(leaderAddress));
                });
    }

    private static List<HostPort> addressOf(ScriptedNode node) {
        return List.of(HostPort.parse(node.address()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theConnectionThatReachesTheLeaderIsFoundAndKept(boolean isInspection) throws Exception {
        Request request = isInspection ? new Request.DescribeCaller("") : READ;
        try (ScriptedNode balancer = balancer(TestPorts.unusedAddress());
                LeaderCalls leader = new LeaderCalls(PlainCalls.open(), addressOf(balancer))) {
            for (int part = 0; part < 3; part++) {
                assertThat(leader.ask(request)).isEqualTo(SERVED);
            }
            // Searching for each part would take 15. A late handshake adds some.
            assertThat(connections).hasValueBetween(5, 14);
        }
    }

    @Test
    void aPausedNodeDoesNotUseUpTheTimeForAnAnswer() throws Exception {
        try (ScriptedNode paused = new ScriptedNode(request -> Optional.empty());
                ScriptedNode serving =
                        new ScriptedNode(
                                request ->
                                        Optional.of(
                                                request instanceof Request.Hello
                                                        ? WELCOME
                                                        : SERVED));
                LeaderCalls leader =
                        new LeaderCalls(
                                PlainCalls.open(),
                                List.of(
                                        HostPort.parse(paused.address()),
                                        HostPort.parse(serving.address())),
                                Duration.ofSeconds(10))) {
            assertThat(leader.ask(READ)).isEqualTo(SERVED);
        }
    }

    @Test
    void aNodeThatDoesNotRelayIsNamedAsTheCause() throws IOException {
        String unreachable = TestPorts.unusedAddress();
        Response route = new Response.Route(2, unreachable, false, false);
        try (ScriptedNode follower =
                        new ScriptedNode(
                                request ->
                                        Optional.of(
                                                request instanceof Request.Hello ? WELCOME : route),
                                route);
                LeaderCalls leader =
                        new LeaderCalls(
                                PlainCalls.open(), addressOf(follower), Duration.ofSeconds(2))) {
            assertThatThrownBy(() -> leader.ask(READ))
                    .hasMessageStartingWith(
                            "the leader at " + unreachable + " is unreachable and no node relays")
                    .extracting(failure -> SocketErrors.normalize(failure.getMessage()))
                    .asString()
                    .contains(unreachable + " (Connection refused)");
        }
    }

    @Test
    void aTimeoutThatMayBeTheCauseIsNamed() {
        NodeCalls.Settings settings =
                new NodeCalls.Settings(null, null, false, false, "", Duration.ofMillis(70));
        try (ScriptedNode paused = new ScriptedNode(request -> Optional.empty());
                LeaderCalls leader =
                        new LeaderCalls(
                                new NodeCalls(settings),
                                addressOf(paused),
                                Duration.ofSeconds(1))) {
            assertThatThrownBy(() -> leader.ask(READ))
                    .hasMessageContainingAll("no node answers", "more than 70 ms (--timeout)");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullNodeIsReportedAsBusy(boolean refusesHello) {
        Response busy = new Response.Refused(ErrorCode.BUSY, "it is full");
        try (ScriptedNode node =
                        refusesHello
                                ? new ScriptedNode(request -> Optional.of(busy))
                                : ScriptedNode.withAnswer(busy);
                LeaderCalls leader =
                        new LeaderCalls(
                                PlainCalls.open(), addressOf(node), Duration.ofSeconds(2))) {
            assertThatThrownBy(() -> leader.ask(READ))
                    .hasMessageStartingWith(
                            "the cluster is busy, so try again later: " + node.address())
                    .hasMessageContaining("it is full");
        }
    }

    static Stream<Request> requestsThatAreNotSafeToRepeat() {
        LockName name = new LockName("a");
        return Stream.of(
                new Request.TransferLeadership("secret", ""),
                new Request.ForceDelete("secret", List.of(name), ""),
                new Request.ForceRelease("secret", name, 0, 0, "", new SessionId(1)));
    }

    @ParameterizedTest
    @MethodSource("requestsThatAreNotSafeToRepeat")
    void aRequestThatMayHaveTakenEffectIsNotSentAgain(Request request) {
        for (Optional<Response> answer :
                List.<Optional<Response>>of(
                        Optional.of(new Response.Unknown("lost")), Optional.empty())) {
            AtomicInteger copies = new AtomicInteger();
            NodeCalls.Settings settings =
                    new NodeCalls.Settings(null, null, false, false, "", Duration.ofMillis(500));
            try (ScriptedNode node =
                            new ScriptedNode(
                                    received -> {
                                        if (received instanceof Request.Hello) {
                                            return Optional.of(new Response.Welcome(6, "n1"));
                                        }
                                        return received.equals(request)
                                                        && copies.incrementAndGet() == 1
                                                ? answer
                                                : Optional.of(SERVED);
                                    });
                    LeaderCalls leader =
                            new LeaderCalls(new NodeCalls(settings), addressOf(node))) {
                assertThatThrownBy(() -> leader.ask(request, Response.Done.class))
                        .isInstanceOfSatisfying(
                                CommandException.class,
                                failure -> assertThat(failure.exitCode()).isEqualTo(1))
                        .hasMessageContaining("may or may not have been made");
                assertThat(copies).hasValue(1);
            }
        }
    }

    @Test
    void aClusterWithoutALeaderIsAskedAtTheUsualPace() {
        try (ScriptedNode balancer =
                        new ScriptedNode(
                                request -> {
                                    connections.addAndGet(request instanceof Request.Hello ? 1 : 0);
                                    return Optional.of(
                                            request instanceof Request.Hello
                                                    ? WELCOME
                                                    : new Response.NotLeader(""));
                                });
                LeaderCalls leader =
                        new LeaderCalls(
                                PlainCalls.open(), addressOf(balancer), Duration.ofMillis(500))) {
            assertThatThrownBy(() -> leader.ask(READ)).hasMessageStartingWith("there is no leader");
            assertThat(connections).hasValueLessThan(12);
        }
    }

    @ParameterizedTest
    @CsvSource({"anyone, false, 1", "anyone, true, 1", "ops, false, 0", "ops, true, 0"})
    void ignoredCredentialsCauseOneWarning(String servedAs, boolean byCertificate, int warnings)
            throws InterruptedException {
        Response caller = new Response.Users(List.of(new Response.User(servedAs, true, List.of())));
        Login login = byCertificate ? null : new Login("ops", "secret");
        Logger logger = (Logger) LoggerFactory.getLogger(LeaderCalls.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try (ScriptedNode node =
                        new ScriptedNode(
                                request ->
                                        Optional.of(
                                                switch (request.kind()) {
                                                    case HELLO, AUTHENTICATE -> WELCOME;
                                                    case DESCRIBE_CALLER -> caller;
                                                    default -> SERVED;
                                                }));
                LeaderCalls leader =
                        new LeaderCalls(
                                new NodeCalls(
                                        new NodeCalls.Settings(
                                                login, null, false, byCertificate, "", null)),
                                addressOf(node))) {
            assertThat(leader.ask(READ)).isEqualTo(SERVED);
            assertThat(leader.ask(READ)).isEqualTo(SERVED);
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }
        assertThat(log.list)
                .hasSize(warnings)
                .allMatch(event -> event.getFormattedMessage().contains("has no users"));
    }
}
