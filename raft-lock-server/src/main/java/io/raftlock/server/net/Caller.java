package io.raftlock.server.net;

import io.raftlock.protocol.Login;
import io.raftlock.server.lock.Access;
import io.raftlock.server.lock.User;

import org.jspecify.annotations.Nullable;

/**
 * The address and credentials presented by the remote end of a connection.
 *
 * @param address the remote address
 * @param certificateName the common name of the client certificate, or empty
 * @param loginName the user name sent with a secret, or empty
 * @param secretHash the hash of that secret; the secret itself is not kept
 * @param needsUser whether the node that it has connected to is {@linkplain NodeFacts#isClosed
 *     closed}
 */
record Caller(
        String address,
        String certificateName,
        String loginName,
        String secretHash,
        boolean needsUser) {

    static Caller of(
            String address, String certificateName, @Nullable Login login, boolean needsUser) {
        return login == null
                ? new Caller(address, certificateName, "", "", needsUser)
                : new Caller(
                        address,
                        certificateName,
                        login.user(),
                        Login.hash(login.secret().strip()),
                        needsUser);
    }

    /**
     * Returns the user that the credentials identify, or null if there is none. Must be called for
     * each request, because users can change.
     */
    @Nullable User authenticate(Access access) {
        if (!access.isOn()) {
            return isShutOut(access) ? null : User.ANYONE;
        }
        if (hasSecret()) {
            User user = access.find(loginName);
            return user != null && user.secretHash().equals(secretHash) ? user : null;
        }
        User certificateUser = certificateName.isEmpty() ? null : access.find(certificateName);
        if (certificateUser == null) {
            return access.find(User.ANYONE.id());
        }
        return certificateUser.requiresSecret() ? null : certificateUser;
    }

    /** Whether the caller is refused because the cluster has no users yet. */
    boolean isShutOut(Access access) {
        return needsUser && access.isEmpty();
    }

    boolean hasSecret() {
        return !secretHash.isEmpty();
    }

    boolean hasCredentials() {
        return hasSecret() || !certificateName.isEmpty();
    }

    /** Returns the caller's name for logs and messages. */
    String name() {
        if (hasSecret()) {
            return loginName;
        }
        return certificateName.isEmpty() ? User.ANYONE.name() : certificateName;
    }

    /** Explains why authentication failed. */
    String authenticationFailure() {
        if (hasSecret()) {
            return "authentication failed for the user \"%s\": check the name and the secret, or renew the secret"
                    .formatted(loginName);
        }
        return certificateName.isEmpty()
                ? "the cluster requires authentication: give the client credentials"
                : "the certificate belongs to \"%s\", who is not a user of the cluster or has a secret: add this user with --certificate, or give the client the secret"
                        .formatted(certificateName);
    }
}
