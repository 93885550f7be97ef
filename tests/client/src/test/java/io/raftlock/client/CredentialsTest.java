package io.raftlock.client;

import static io.raftlock.client.Failures.refusedWith;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A client that says as which user it asks. */
class CredentialsTest extends SimulatedClient {
    private static final Response WRONG = new Response.Refused(ErrorCode.DENIED, "wrong secret");

    @RegisterExtension final CaughtLog log = new CaughtLog("link.CredentialsCheck", Level.WARN);

    private final RaftLockClient billing =
            build(builder().credentials(new Credentials("billing", "old")), 2);

    private void accept(String secret) {
        cluster.elect(0);
        cluster.answersInstead =
                request ->
                        request instanceof Request.Authenticate attempt
                                        && !new Login("billing", secret).equals(attempt.login())
                                ? WRONG
                                : null;
    }

    @Test
    void theyAreShownToEachNode() {
        accept("old");
        CompletableFuture<LockGrant> grant = billing.lock("k").acquireAsync();
        loop.advance(Duration.ofSeconds(2));
        assertThat(grant).isCompleted();
    }

    @Test
    void wrongOnesFailCallsAtOnceUntilTheClusterKnowsThem() {
        accept("new");
        CompletableFuture<Optional<LockGrant>> waiting =
                billing.lock("k").tryAcquireAsync(Duration.ofMinutes(1));
        loop.advance(Duration.ofSeconds(1));
        assertThat(failureOf(waiting))
                .satisfies(refusedWith(RefusalCode.DENIED))
                .hasMessageContaining("wrong secret");

        accept("old");
        CompletableFuture<LockGrant> next = billing.lock("k").acquireAsync();
        loop.advance(Duration.ofSeconds(3));
        assertThat(next).isCompleted();
    }

    @Test
    void aSessionThatIsOpenSurvivesANodeThatDoesNotKnowThemYet() {
        accept("old");
        CompletableFuture<LockGrant> grant = billing.lock("k").acquireAsync();
        loop.advance(Duration.ofSeconds(2));
        accept("new");
        cluster.cutConnections();
        loop.advance(Duration.ofSeconds(2));
        accept("old");
        loop.advance(Duration.ofSeconds(30));
        assertThat(valueOf(grant).isHeld()).isTrue();
    }

    @Test
    void aClusterThatHasLostItsUsersCausesOneWarning() {
        server.addUser("billing", "old");
        grant(billing.lock("k"));
        assertThat(log.lines()).isEmpty();

        cluster.wipe();
        loop.advance(Duration.ofSeconds(1));
        grant(billing.lock("k"));
        for (int cut = 0; cut < 3; cut++) {
            cluster.cutConnections();
            loop.advance(Duration.ofSeconds(2));
        }
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("\"billing\"", "has no users", "bootstrapped again");
    }

    @Test
    void aClientWithoutCredentialsDoesNotAskForItsUser() {

        grant();
        assertThat(cluster.nodes.get(0).received)
                .noneMatch(Request.DescribeCaller.class::isInstance);
    }

    @Test
    void theSecretIsNotPrinted() {
        Credentials credentials = new Credentials("billing", "old");
        assertThat(credentials).hasToString("Credentials[billing]");
        assertThatThrownBy(() -> new Credentials("billing", ""))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("the secret is empty");
    }
}
