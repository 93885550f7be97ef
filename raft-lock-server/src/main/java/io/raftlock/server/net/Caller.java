package io.raftlock.server.net;

import io.raftlock.protocol.Login;
import io.raftlock.server.lock.Access;
import io.raftlock.server.lock.User;

import org.jspecify.annotations.Nullable;

/**
 * Who is at the other end of a connection, as far as it has shown.
 *
 * @param address from which it came
 * @param certificateName common name in the certificate that it has shown, or empty
 * @param loginName as whom it asks by a secret, or empty
 * @param secretHash of that secret, which is not kept
 */
record Caller(String address, String certificateName, String loginName, String secretHash) {

    static Caller of(String address, String certificateName, @Nullable Login login) {
        return login == null
                ? new Caller(address, certificateName, "", "")
                : new Caller(
                        address, certificateName, login.user(), Login.hash(login.secret().strip()));
    }

    /**
     * Returns the user that it is now, or null if it is none. To be asked for each request, as
     * users change.
     */
    @Nullable User in(Access access) {
        if (!access.isOn()) {
            return User.ANYONE;
        }
        if (hasSecret()) {
            User user = access.find(loginName);
            return user != null && user.secretHash().equals(secretHash) ? user : null;
        }
        User certified = certificateName.isEmpty() ? null : access.find(certificateName);
        return certified == null ? access.find(User.ANYONE.id()) : certified;
    }

    boolean hasSecret() {
        return !secretHash.isEmpty();
    }

    boolean hasCredentials() {
        return hasSecret() || !certificateName.isEmpty();
    }

    /** Returns the name that it goes by, for people. */
    String name() {
        if (hasSecret()) {
            return loginName;
        }
        return certificateName.isEmpty() ? User.ANYONE.name() : certificateName;
    }

    /** Explains why it is no user. */
    String objection() {
        if (hasSecret()) {
            return "authentication failed for the user \"%s\": check the name and the secret, or renew the secret"
                    .formatted(loginName);
        }
        return certificateName.isEmpty()
                ? "the cluster requires authentication: give the client credentials"
                : "the certificate belongs to \"%s\", who is not a user of the cluster: add this user"
                        .formatted(certificateName);
    }
}
