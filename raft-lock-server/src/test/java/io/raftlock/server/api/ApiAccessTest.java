package io.raftlock.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.FramePipeline;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.MessageCodec;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.LogLines;
import io.raftlock.server.Patience;
import io.raftlock.server.tls.TrialAuthority;
import io.raftlock.tls.Identity;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

import javax.net.ssl.SSLContext;

/** TLS, users, rights and quotas over HTTP, at the leader and through a follower. */
class ApiAccessTest {
    private static final Instant FROM = Instant.now().minus(Duration.ofDays(1));
    private static final Instant UNTIL = FROM.plus(Duration.ofDays(2));
    private static final TrialAuthority AUTHORITY = TrialAuthority.create(FROM, UNTIL);
    private static final String SECRET = "secret-of-each-user";

    @TempDir private static Path folder;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        Identity node = AUTHORITY.node("node", List.of("127.0.0.1"), FROM, UNTIL);
        Files.writeString(folder.resolve("ca.pem"), TrialAuthority.certificatePem(AUTHORITY.own()));
        Files.writeString(folder.resolve("node.pem"), TrialAuthority.certificatePem(node));
        Files.writeString(folder.resolve("node.key"), TrialAuthority.keyPem(node));
        cluster =
                LocalCluster.in(folder)
                        .nodes(3)
                        .settings("tls: {certificate: node.pem, key: node.key, authority: ca.pem}")
                        .start();
        // The first user administers. A follower that showed its certificate would be that one.
        change(new UserChange.Add("node", ""));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void administer(Request request) {
        Await.until(
                "the leader has done " + request.kind(),
                Patience.LONG,
                () -> {
                    int port = cluster.config(cluster.leader()).clientAddress().port();
                    try (Socket leader =
                            context(null).getSocketFactory().createSocket("127.0.0.1", port)) {
                        leader.setSoTimeout((int) Patience.LONG.toMillis());
                        call(leader, new Request.Hello(6, 6));
                        return call(leader, request) instanceof Response.Done;
                    } catch (IOException failure) {
                        throw new UncheckedIOException(failure);
                    }
                });
    }

    private static Response call(Socket node, Request request) throws IOException {
        ByteBuf frame = Unpooled.buffer();
        FramePipeline.writeFrame(new RequestFrame(0, 1, request), frame);
        frame.readBytes(node.getOutputStream(), frame.readableBytes());
        DataInputStream in = new DataInputStream(node.getInputStream());
        ResponseFrame answer;
        do {
            answer =
                    MessageCodec.decodeResponse(
                            Unpooled.wrappedBuffer(in.readNBytes(in.readInt())));
        } while (answer.isPush());
        return answer.response();
    }

    private static void change(UserChange change) {
        administer(new Request.ChangeUser(LocalCluster.ADMIN_SECRET, change));
    }

    private static Http newUser(int node, String name, Right.Action action) throws IOException {
        change(new UserChange.Add(name, Login.hash(SECRET)));
        change(new UserChange.Grant(name, new Right(action, "orders/")));
        return caller(node, null).as(name, SECRET);
    }

    private static SSLContext context(Identity shown) throws IOException {
        SslContextBuilder tls =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(AUTHORITY.own().chain());
        if (shown != null) {
            tls.keyManager(shown.key(), shown.chain());
        }
        return ((JdkSslContext) tls.build()).context();
    }

    private static Http caller(int node, Identity shown) throws IOException {
        return new Http(Http.builder().sslContext(context(shown)).build(), cluster.url(node), "");
    }

    private static int node(String role) {
        return role.equals("leader") ? cluster.leader() : cluster.follower(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void strangersGetNothingOfTheRightsOfTheNodeOrOfEarlierCallers(String role) throws IOException {
        Http stranger = caller(node(role), null);
        stranger.withAdminSecret().get("locks").ok();

        for (Http each :
                List.of(
                        stranger,
                        stranger.as("node", ""),
                        new Http(stranger.client(), stranger.url(), "Bearer wrong"))) {
            each.post("open-session").refused(401, "UNAUTHENTICATED");
            each.post("end-session", "id", "1").refused(401, "UNAUTHENTICATED");
            each.get("lock", "name", "a").refused(401, "UNAUTHENTICATED");
            List.of("locks", "sessions", "graph", "caller")
                    .forEach(list -> each.get(list).refused(401, "UNAUTHENTICATED"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "follower"})
    void aUserHasItsRightsAndQuotasUntilItIsRemoved(String role) throws IOException {
        Http user = newUser(node(role), role, Right.Action.ACQUIRE);
        administer(
                new Request.SetQuota(
                        LocalCluster.ADMIN_SECRET,
                        new Quota(Quota.Scope.CLIENT, role, Quota.Resource.LOCKS, 1)));
        String session = user.open();
        Http.Answer grant = user.acquire(session, 1, "orders/" + role);

        assertThat(user.get("caller").text("/rights/0/prefix")).isEqualTo("orders/");
        user.acquire(session, 2, "stock/1").refused(403, "DENIED");
        user.get("lock", "name", "stock/1").refused(403, "DENIED");
        user.post("force-release", "name", "orders/" + role, "token", grant.text("/token"))
                .refused(403, "DENIED");
        user.acquire(session, 3, "orders/2").refused(429, "LIMIT_REACHED");

        change(new UserChange.Remove(role));
        assertThat(user.keepAlive(session, grant).status()).isIn(401, 410);
        assertThat(user.get("locks").status()).isIn(401, 403);
        user.get("locks").refused(401, "UNAUTHENTICATED");
    }

    @Test
    void aForcedReleaseIsAuditedWithUserAndAddress() throws IOException {
        Http job = newUser(cluster.leader(), "job", Right.Action.ACQUIRE);
        Http onCall = newUser(cluster.follower(1), "on-call", Right.Action.FREE);
        String token = job.acquire(job.open(), 1, "orders/hung").text("/token");

        try (LogLines audit = new LogLines("io.raftlock.audit")) {
            onCall.post(
                            "force-release",
                            "name",
                            "orders/hung",
                            "token",
                            token,
                            "reason",
                            "it hangs")
                    .ok();

            assertThat(String.join("\n", audit.lines()))
                    .contains("on-call from", "it hangs", "on-call from 127.0.0.1 (HTTP)")
                    .doesNotContain(SECRET);
        }
    }

    @Test
    void aCertificateCountsAtEveryNode() throws IOException {
        change(new UserChange.Add("billing", ""));
        Identity billing = AUTHORITY.client("billing", FROM, UNTIL);

        for (int node : cluster.running()) {
            assertThat(caller(node, billing).get("caller").text("/name")).isEqualTo("billing");
        }
    }

    @Test
    void plainForeignAndExpiredCallersAreRefused() throws IOException {
        Http.at(cluster.url(0).replace("https", "http"))
                .withAdminSecret()
                .get("locks")
                .refused(400, "HTTPS_REQUIRED");

        for (Identity wrong :
                List.of(
                        TrialAuthority.create(FROM, UNTIL).client("node", FROM, UNTIL),
                        AUTHORITY.client("node", FROM, FROM.plusSeconds(1)))) {
            Http refused = caller(cluster.leader(), wrong);
            assertThatThrownBy(() -> refused.get("cluster")).hasCauseInstanceOf(IOException.class);
        }
    }
}
