package io.raftlock.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSecret;

import org.junit.jupiter.api.Test;

import java.time.Duration;

/** How long a node waits for the first request on a connection, and for later ones. */
class HelloTimeTest {
    private final FrontEnd frontEnd = new TestLeader().frontEnd;

    @Test
    void aSilentConnectionIsClosedAfterTenSeconds() {
        TestClient client = new TestClient(frontEnd);
        client.advance(Duration.ofSeconds(9));
        assertThat(client.isOpen()).isTrue();
        client.advance(Duration.ofSeconds(2));
        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void aConnectionWithoutASessionStaysWhileItIsUsed() {
        TestClient client = TestClient.greeted(frontEnd);
        for (int minute = 0; minute < 20; minute += 4) {
            client.advance(Duration.ofMinutes(4));
            assertThat(client.isOpen()).isTrue();
            client.ask(new Request.Status());
        }

        client.advance(Duration.ofMinutes(5));
        client.advance(Duration.ofMinutes(5));

        assertThat(client.isOpen()).isFalse();
    }

    @Test
    void aConnectionWithASessionMayBeSilent() {
        TestClient client = TestClient.greeted(frontEnd);
        SessionSecret secret = new SessionSecret(1, 2);
        Response.SessionOpened opened =
                (Response.SessionOpened)
                        client.ask(
                                new Request.OpenSession(
                                        secret, 10_000, new ClientMetadata("billing", "host", 1)));

        client.advance(Duration.ofMinutes(5));
        client.advance(Duration.ofMinutes(5));
        assertThat(client.isOpen()).isTrue();

        TestClient.greeted(frontEnd).ask(new Request.Attach(opened.session(), secret));
        client.advance(Duration.ofMinutes(5));
        assertThat(client.isOpen()).as("when the session has another connection").isFalse();
    }

    @Test
    void aConnectionThatComesAndGoesLeavesNothingBehind() {
        TestClient client = new TestClient(frontEnd);
        assertThat(client.hasTimer()).isTrue();
        client.close();
        assertThat(client.hasTimer()).isFalse();
    }
}
