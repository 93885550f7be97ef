package io.raftlock.server.api;

import io.raftlock.protocol.ExactText;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.server.gateway.GatewayCaller;

import org.jspecify.annotations.Nullable;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The sender of an HTTP request. The leader verifies its credentials; the gateway does not.
 *
 * @param host the IP address from which the request came
 * @param certificateName the common name of the client certificate, or empty
 * @param login the user's credentials, or null
 * @param adminSecret the admin secret, or empty
 */
record HttpCaller(String host, String certificateName, @Nullable Login login, String adminSecret)
        implements GatewayCaller {
    /**
     * Reads the credentials.
     *
     * @param authorization the value of the Authorization header, or null
     */
    static HttpCaller of(String host, String certificateName, @Nullable String authorization) {
        if (authorization == null) {
            return new HttpCaller(host, certificateName, null, "");
        }
        String[] parts = authorization.split(" +", 2);
        if (parts.length < 2 || parts[1].length() > ProtocolLimits.MAX_METADATA_BYTES) {
            throw malformedAuthorization();
        }
        try {
            if (parts[0].equalsIgnoreCase("Bearer")) {
                return new HttpCaller(
                        host,
                        "",
                        null,
                        ExactText.decode(parts[1].getBytes(StandardCharsets.ISO_8859_1)));
            }
            String pair = ExactText.decode(Base64.getDecoder().decode(parts[1]));
            // A name may contain a colon, a secret never does.
            int colon = pair.lastIndexOf(':');
            if (!parts[0].equalsIgnoreCase("Basic") || colon < 1) {
                throw malformedAuthorization();
            }
            return new HttpCaller(
                    host, "", new Login(pair.substring(0, colon), pair.substring(colon + 1)), "");
        } catch (CharacterCodingException | IllegalArgumentException malformed) {
            throw malformedAuthorization();
        }
    }

    private static ApiError malformedAuthorization() {
        return new ApiError(
                ApiError.Code.UNAUTHENTICATED,
                "cannot read the Authorization header: expected Basic with a user name and secret, or Bearer with the admin secret");
    }

    @Override
    public String address() {
        return host + " (HTTP)";
    }

    /** Whether the caller presented a user's credentials: a login or a client certificate. */
    boolean isUser() {
        return login != null || !certificateName.isEmpty();
    }

    /** Keeps the secrets out of logs. */
    @Override
    public String toString() {
        return host;
    }
}
