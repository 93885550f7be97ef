package io.raftlock.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/** The procedure "Rotate the admin-secret" of docs/operate/access.md. */
class AdminSecretRotationTest {
    private static final String NEW_SECRET = "another one for tests";

    @Test
    void aRollingRestartChangesTheSecretWhileLocksAndAdministratorsWorkOn() throws Exception {
        try (LocalNodes nodes = new LocalNodes(3, "required")) {
            nodes.addUser("ops");
            nodes.addUser("billing");
            SSLContext ops = nodes.files().context(nodes.files().user("ops"));
            SSLContext billing = nodes.files().context(nodes.files().user("billing"));
            try (RaftLockClient client = nodes.client("billing").build();
                    LockGrant held = client.lock("billing/held").acquire()) {
                assertThat(mayAdminister(nodes, billing, LocalNodes.SECRET)).isTrue();
                assertThat(mayAdminister(nodes, billing, NEW_SECRET)).isFalse();

                int leader = nodes.leader();
                for (int step = 1; step <= 3; step++) {
                    int node = (leader + step) % 3;
                    Path config = nodes.config(node);
                    Files.writeString(
                            config,
                            Files.readString(config).replace(LocalNodes.SECRET, NEW_SECRET));
                    nodes.restart(node);

                    client.lock("billing/" + step).acquire().close();
                    assertThat(mayAdminister(nodes, ops, "")).isTrue();
                }

                assertThat(mayAdminister(nodes, billing, LocalNodes.SECRET)).isFalse();
                assertThat(mayAdminister(nodes, billing, NEW_SECRET)).isTrue();
                assertThat(held.lost()).isNotDone();
            }
        }
    }

    private static boolean mayAdminister(LocalNodes nodes, SSLContext user, String secret) {
        return Await.value("the leader decides", Patience.LONG, () -> ask(nodes, user, secret));
    }

    private static Optional<Boolean> ask(LocalNodes nodes, SSLContext user, String secret) {
        try (RawCaller caller = nodes.call(Port.CLIENT).secured(user, RawCaller.HOST)) {
            caller.ask(RawCaller.HELLO);
            Response answer = caller.ask(new Request.ListUsers(secret, ""));
            if (answer instanceof Response.Refused refused && refused.code() == ErrorCode.DENIED) {
                return Optional.of(false);
            }
            return answer instanceof Response.Users ? Optional.of(true) : Optional.empty();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
