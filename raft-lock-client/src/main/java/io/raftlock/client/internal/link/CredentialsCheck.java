package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.protocol.IgnoredCredentials;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * Warns when the cluster ignores the client's credentials. The warning is repeated only if the
 * cluster has accepted them in the meantime. Owned by the loop.
 */
final class CredentialsCheck {
    private static final ClientLog LOG = new ClientLog(CredentialsCheck.class);

    private final @Nullable Login login;
    private boolean hasWarned;

    CredentialsCheck(@Nullable Login login) {
        this.login = login;
    }

    /**
     * Asks the leader whether it ignores the client's login or certificate, if the client has
     * presented either.
     */
    void ask(NodeConnection leader) {
        if (login != null || leader.hasPresentedCertificate()) {
            leader.send(IgnoredCredentials.QUESTION, (answer, sentNanos) -> onResponse(answer));
        }
    }

    private void onResponse(Response answer) {
        if (answer instanceof Response.Users) {
            Optional<String> warning = IgnoredCredentials.warning(login, answer);
            if (warning.isPresent() && !hasWarned) {
                LOG.warn("{}", warning.get());
            }
            hasWarned = warning.isPresent();
        }
    }
}
