package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.raft.transport.RaftFrames;
import io.raftlock.server.raft.transport.RaftMessage;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/**
 * Clients with TLS whose only way in is a tunnel to a follower. Nothing listens at the addresses
 * that the nodes advertise.
 */
@EnabledOnOs(OS.LINUX)
class RelayedAccessTest {
    private static final int NODES = 3;
    private static final int CONNECTIONS = 6;
    private static final String BILLING_SECRET = "secret-of-billing";

    private static List<Integer> advertisedPorts;
    private static LocalNodes nodes;

    private final List<AutoCloseable> callers = new ArrayList<>();
    private int follower;
    private Tunnel tunnel;

    @BeforeAll
    static void start() throws Exception {
        LoopbackPorts ports = new LoopbackPorts();
        advertisedPorts = Stream.generate(ports::next).limit(NODES).toList();
        List<Integer> ownPorts = Stream.generate(ports::next).limit(NODES).toList();
        // Until the nodes are set up: one that cannot reach the leader's client port is unhealthy.
        List<Tunnel> proxies = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            proxies.add(new Tunnel(advertisedPorts.get(node), ownPorts.get(node)));
        }
        nodes =
                new LocalNodes(
                        files -> files.write("node", files.node(TrialFiles.TOMORROW)),
                        "mode: required",
                        cluster -> {
                            cluster.nodes(NODES);
                            cluster.settings("limits: {connections: %d}".formatted(CONNECTIONS));
                            for (int node = 0; node < NODES; node++) {
                                cluster.behindProxy(
                                        node,
                                        RawCaller.HOST + ":" + ownPorts.get(node),
                                        RawCaller.HOST + ":" + advertisedPorts.get(node));
                            }
                        });
        nodes.addUser("ops");
        nodes.addUser("shipping");
        nodes.addUser("limited");
        nodes.change(new UserChange.Add("billing", Login.hash(BILLING_SECRET)));
        nodes.change(new UserChange.Grant("billing", new Right(Right.Action.ACQUIRE, "billing/")));
        for (Tunnel proxy : proxies) {
            proxy.close();
        }
    }

    private static int leader() {
        return Await.value(
                "a node leads",
                Patience.LONG,
                () -> IntStream.range(0, NODES).boxed().filter(nodes::leads).findFirst());
    }

    @BeforeEach
    void dig() throws IOException {
        follower = (leader() + 1) % NODES;
        tunnel = new Tunnel(0, nodes.port(follower, Port.CLIENT));
    }

    @AfterEach
    void leave() throws Exception {
        for (AutoCloseable caller : callers) {
            caller.close();
        }
        tunnel.close();
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    private <T extends AutoCloseable> T closedLater(T caller) {
        callers.add(caller);
        return caller;
    }

    private RaftLockClient withCertificate(String user) {
        return closedLater(
                nodes.client(user)
                        .endpoints(tunnel.address())
                        .sessionTtl(Duration.ofSeconds(10))
                        .build());
    }

    private RaftLockClient withSecret(String secret) {
        return closedLater(
                RaftLockClient.builder()
                        .endpoints(tunnel.address())
                        .requestTimeout(Patience.LONG)
                        .tls(nodes.files().trusted())
                        .credentials(new Credentials("billing", secret))
                        .build());
    }

    private RawCaller operator() throws Exception {
        SSLContext tls = nodes.files().context(nodes.files().user("ops"));
        return closedLater(nodes.call(leader(), Port.CLIENT).secured(tls, RawCaller.HOST));
    }

    private void administer(Request request) throws Exception {
        try (RawCaller operator = operator()) {
            operator.ask(RawCaller.HELLO);
            assertThat(operator.ask(request)).isInstanceOf(Response.Done.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing", "shipping"})
    void aClientHasTheRightsOfItsUserAndIsAuditedWithItsOwnAddress(String user) {
        RaftLockClient client =
                user.equals("billing") ? withSecret(BILLING_SECRET) : withCertificate(user);
        client.lock(user + "/own").acquire().release();
        try (LogLines audit = new LogLines("io.raftlock.audit")) {
            assertThatThrownBy(() -> client.lock("ops/other").acquire())
                    .hasMessageContaining("may not");
            assertThat(audit.lines())
                    .singleElement()
                    .asString()
                    .startsWith("denied %s from /%s:".formatted(user, Tunnel.SOURCE));
        }
    }

    @Test
    void aPingNeedsCredentialsButNoRight() {
        try (LogLines audit = new LogLines("io.raftlock.audit")) {
            assertThat(withSecret(BILLING_SECRET).ping(Patience.LONG)).isPositive();
            assertThat(withCertificate("shipping").ping(Patience.LONG)).isPositive();
            assertThat(audit.lines()).isEmpty();
        }
        assertThatThrownBy(() -> withSecret("wrong").ping(Patience.LONG))
                .hasMessageStartingWith(
                        "the cluster refused this client: DENIED authentication failed");
        assertThatThrownBy(() -> withCertificate("stranger").ping(Patience.LONG))
                .hasMessageContaining("is not a user of the cluster");
    }

    @Test
    void aWrongSecretIsRefused() {
        assertThatThrownBy(() -> withSecret("wrong").lock("billing/own").acquire())
                .hasMessageContaining("authentication failed");
    }

    @Test
    void aClientCountsAgainstItsOwnQuota() throws Exception {
        Quota quota = new Quota(Quota.Scope.CLIENT, "limited", Quota.Resource.CONNECTIONS, 1);
        administer(new Request.SetQuota(LocalNodes.SECRET, quota));
        withCertificate("limited").lock("limited/first").acquire();
        withCertificate("shipping").lock("shipping/quota").acquire();
        assertThatThrownBy(() -> withCertificate("limited").lock("limited/second").acquire())
                .hasMessageContaining("quota");
    }

    @Test
    void aLockSurvivesALeadershipTransfer() throws Exception {
        LockGrant grant = withCertificate("shipping").lock("shipping/kept").acquire();
        int successor = (follower + 1) % NODES;
        administer(new Request.TransferLeadership(LocalNodes.SECRET, LocalCluster.id(successor)));
        assertThat(leader()).isEqualTo(successor);

        RaftLockClient rival = withCertificate("ops");
        assertThat(rival.lock("shipping/kept").tryLock()).isFalse();
        assertThat(grant.isHeld()).isTrue();
        grant.release();
        assertThat(rival.lock("shipping/kept").tryLock()).isTrue();
    }

    @Test
    void aClientGoesDirectOnceItCan() throws Exception {
        RaftLockClient client = withCertificate("shipping");
        LockGrant grant = client.lock("shipping/held").acquire();
        int leader = leader();
        closedLater(new Tunnel(advertisedPorts.get(leader), nodes.port(leader, Port.CLIENT)));
        Await.until(
                "a lock does not pass the follower",
                Patience.LONG,
                () -> {
                    long before = tunnel.bytes();
                    client.lock("shipping/direct").acquire().release();
                    return tunnel.bytes() == before;
                });
        assertThat(grant.isHeld()).isTrue();
    }

    @Test
    void aFullLeaderServesRelayedClientsAndEvictsASpareForADirectOne() throws Exception {
        List<RawCaller> direct = new ArrayList<>();
        while (direct.size() < CONNECTIONS) {
            // The node may not have noticed yet that the callers of another test have left.
            RawCaller caller = operator();
            if (caller.ask(RawCaller.HELLO) instanceof Response.Welcome) {
                direct.add(caller);
            }
        }
        withCertificate("shipping").lock("shipping/full").acquire();
        assertThat(operator().ask(RawCaller.HELLO)).isInstanceOf(Response.Refused.class);

        RawCaller spare = direct.remove(0);
        spare.ask(new Request.StandBy());
        assertThat(operator().ask(RawCaller.HELLO)).isInstanceOf(Response.Welcome.class);
        spare.readToEnd();
        for (RawCaller used : direct) {
            assertThat(used.ask(new Request.Describe(new LockName("shipping/full"))))
                    .isInstanceOf(Response.LockHeld.class);
        }
    }

    @Test
    void theClientPortTakesNoRelayLink() throws Exception {
        RawCaller caller = operator();
        caller.send(RawCaller.withLength(RaftFrames.sample(RaftMessage.RELAY_REQUEST)));
        assertThat(caller.readToEnd()).contains("a frame is not valid");
    }
}
