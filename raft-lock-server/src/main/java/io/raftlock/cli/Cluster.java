package io.raftlock.cli;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.Login;
import io.raftlock.server.config.HostPort;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The options that say which cluster to ask, and as whom. */
final class Cluster {
    /** Longer than a cluster that is well takes to answer. */
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(1);

    @Mixin private @Nullable Targets targets;

    @ArgGroup(exclusive = false)
    private @Nullable UserOptions user;

    private Targets targets() {
        return Objects.requireNonNull(targets);
    }

    String adminSecret() {
        return targets().adminSecret(user);
    }

    String adminSecretIfAny() {
        return targets().adminSecretIfAny(user);
    }

    /** Returns new connections to whichever node leads. */
    LeaderCalls leader() {
        List<HostPort> nodes = addresses();
        return new LeaderCalls(targets().calls(user), nodes);
    }

    /** Returns a client that knows the nodes, the user, and how to encrypt. */
    RaftLockClient.Builder client() {
        RaftLockClient.Builder builder = plainClient();
        targets().tls().ifPresent(builder::tls);
        return builder;
    }

    /**
     * Reports a forgotten {@code --ca}, with which a client would search until its time is over.
     *
     * @throws CommandException if the nodes require TLS, and the client does not use it
     */
    void checkEncryption(RaftLockClient client) {
        if (targets().isEncrypted()) {
            return;
        }
        try {
            Duration unused = client.ping(FIRST_ANSWER);
        } catch (LockException unanswered) {
            // Any other cause is reported by the request that follows, if it lasts.
            try (StatusProbe probe = new StatusProbe(targets().calls())) {
                StatusReport unused = probe.ask(targets().resolve());
            }
        }
    }

    /** Whether nodes may be asked without TLS if they do not speak it yet. */
    boolean isTlsOptional() {
        return targets().isTlsOptional();
    }

    RaftLockClient.Builder plainClient() {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(
                                addresses().stream()
                                        .map(HostPort::toString)
                                        .toArray(String[]::new));
        Login login = targets().login(user);
        return login == null
                ? builder
                : builder.credentials(new Credentials(login.user(), login.secret()));
    }

    private List<HostPort> addresses() {
        return targets().resolve().stream().map(Endpoint::address).toList();
    }
}
