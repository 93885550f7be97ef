package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.UserChange;

import org.junit.jupiter.api.Test;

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
}
