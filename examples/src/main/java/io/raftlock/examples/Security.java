package io.raftlock.examples;

import io.raftlock.client.Credentials;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.TlsOptions;
import io.raftlock.tls.PeerTrust;
import io.raftlock.tls.PemFile;
import io.raftlock.tls.TlsClient;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The CA and the user, from the same variables as for the commands: {@code RAFT_LOCK_CA}, {@code
 * RAFT_LOCK_USER} and {@code RAFT_LOCK_SECRET_FILE}.
 */
final class Security {
    private Security() {}

    /** Returns a builder with TLS and credentials, as far as the variables are set. */
    static RaftLockClient.Builder clientBuilder() {
        RaftLockClient.Builder builder = RaftLockClient.builder();
        authority().ifPresent(ca -> builder.tls(TlsOptions.defaults().authority(ca)));
        variable("RAFT_LOCK_USER")
                .ifPresent(user -> builder.credentials(new Credentials(user, secret())));
        return builder;
    }

    /** Returns the TLS settings with which to ask nodes for their status, which needs no user. */
    static Optional<TlsClient> statusTls() {
        return authority()
                .map(ca -> new TlsClient(PeerTrust.of(new PemFile(ca).certificates()), null));
    }

    private static Optional<Path> authority() {
        return variable("RAFT_LOCK_CA").map(Path::of);
    }

    private static String secret() {
        String file =
                variable("RAFT_LOCK_SECRET_FILE")
                        .orElseThrow(
                                () ->
                                        new DemoFailure(
                                                "RAFT_LOCK_USER is set, so set RAFT_LOCK_SECRET_FILE too"));
        try {
            return Files.readString(Path.of(file));
        } catch (IOException unreadable) {
            // Without the cause, which would show a secret that was given in place of its file.
            throw new DemoFailure("cannot read the file that RAFT_LOCK_SECRET_FILE names");
        }
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }
}
