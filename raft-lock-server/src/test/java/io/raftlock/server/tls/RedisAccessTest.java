package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The Redis port with TLS and users. */
class RedisAccessTest {
    private final int port = new LoopbackPorts().next();

    private List<String> replies(LocalNodes nodes, String... commands) throws Exception {
        TrialFiles files = nodes.files();
        try (RawCaller caller =
                RawCaller.to(port).secured(files.context(files.user("ops")), RawCaller.HOST)) {
            return replies(caller, commands);
        }
    }

    private static List<String> replies(RawCaller caller, String... commands) throws Exception {
        String text = String.join("\r\n", commands) + "\r\nQUIT\r\n";
        return caller.send(text.getBytes(StandardCharsets.UTF_8)).readToEnd().lines().toList();
    }

    @Test
    void callersNeedTlsASecretAndTheRightToAcquire() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required", "redis-address: 127.0.0.1:" + port)) {
            nodes.addUser("ops");
            nodes.change(new UserChange.Add("app", Login.hash("right")));
            nodes.change(new UserChange.Grant("app", new Right(Right.Action.ACQUIRE, "app/")));
            nodes.change(new UserChange.Grant("app", new Right(Right.Action.INSPECT, "")));
            try (RawCaller plain = RawCaller.to(port)) {
                assertThat(replies(plain, "PING"))
                        .singleElement()
                        .asString()
                        .contains("requires TLS");
            }

            assertThat(
                            replies(
                                    nodes,
                                    "EVAL return(1) 0",
                                    "SCRIPT LOAD return(1)",
                                    "MULTI",
                                    "EVAL return(1) 0",
                                    "EXEC"))
                    .map(reply -> reply.split(" ", 2)[0])
                    .containsExactly("-NOAUTH", "-NOAUTH", "+OK", "-NOAUTH", "-EXECABORT", "+OK");

            // The certificate of an administrator does not count.
            assertThat(
                            replies(
                                    nodes,
                                    "GET app/a",
                                    "AUTH app wrong",
                                    "AUTH app right",
                                    "SET app/a v NX PX 600000",
                                    "GET other",
                                    "DEL app/a other",
                                    "EXISTS app/a"))
                    .map(reply -> reply.split(" ", 2)[0])
                    .containsExactly(
                            "-NOAUTH",
                            "-WRONGPASS",
                            "+OK",
                            "+OK",
                            "-NOPERM",
                            "-NOPERM",
                            ":1",
                            "+OK");

            nodes.change(new UserChange.Renew("app", Login.hash("new")));
            assertThat(replies(nodes, "AUTH app right", "AUTH app new", "DELEX app/a IFEQ v"))
                    .map(reply -> reply.split(" ", 2)[0])
                    .containsExactly("-WRONGPASS", "+OK", ":1", "+OK");
        }
    }

    @Test
    void closeNotifyEndsAWaitAlthoughTheSocketStaysOpen() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required", "redis-address: 127.0.0.1:" + port);
                Socket tcp =
                        new Socket(RawCaller.HOST, port) {
                            @Override
                            public void shutdownOutput() {}
                        }) {
            Await.until("the key is set", Patience.LONG, () -> isSet(nodes));
            TrialFiles files = nodes.files();
            Socket tls =
                    files.context(files.user("ops"))
                            .getSocketFactory()
                            .createSocket(tcp, RawCaller.HOST, port, false);
            tls.setSoTimeout((int) Patience.LONG.toMillis());
            tls.getOutputStream()
                    .write(
                            "EXISTS job\r\nRAFTLOCK.ACQUIRE job gone 9000 600000\r\n"
                                    .getBytes(StandardCharsets.UTF_8));

            tls.shutdownOutput();

            assertThat(tls.getInputStream().readAllBytes())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(":1\r\n$-1\r\n");
        }
    }

    private boolean isSet(LocalNodes nodes) {
        try {
            return replies(nodes, "SET job v NX PX 600000", "EXISTS job").contains(":1");
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void subscribingNeedsTheRightToTheLock() throws Exception {
        try (LocalNodes nodes = new LocalNodes(1, "required", "redis-address: 127.0.0.1:" + port)) {
            nodes.addUser("ops");
            nodes.change(new UserChange.Add("app", Login.hash("right")));
            nodes.change(new UserChange.Grant("app", new Right(Right.Action.ACQUIRE, "app/")));
            String subscribe = "SUBSCRIBE redisson_lock__channel:";

            assertThat(
                            replies(
                                    nodes,
                                    subscribe + "{app/a}",
                                    "AUTH app right",
                                    subscribe + "{other}",
                                    subscribe + "{app/a}"))
                    .map(reply -> reply.split(" ", 2)[0])
                    .startsWith("-NOAUTH", "+OK", "-NOPERM", "*3", "$9", "subscribe");
        }
    }
}
