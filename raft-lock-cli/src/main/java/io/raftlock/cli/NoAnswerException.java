package io.raftlock.cli;

import io.raftlock.connection.FailureText;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Response;
import io.raftlock.tls.TlsFailure;

import java.util.concurrent.CompletionException;

/**
 * Thrown when a node does not serve a request. The message gives the reason, without the node's
 * name or address.
 */
final class NoAnswerException extends RuntimeException {
    private final Kind kind;

    enum Kind {
        UNREACHABLE,

        /**
         * The node requires TLS, or is too old. Waiting does not help, and the reason says what
         * does.
         */
        INCOMPATIBLE,

        WRONG_CLUSTER,
        /** The node has no room for another connection. */
        BUSY,
        /** The node's certificate is trusted, but is for another host. */
        WRONG_HOST,
        /** The node's certificate is from another CA, has expired, or cannot be used. */
        UNTRUSTED;

        boolean isRejectedCertificate() {
            return this == WRONG_HOST || this == UNTRUSTED;
        }
    }

    NoAnswerException(Kind kind, String reason) {
        super(reason);
        this.kind = kind;
    }

    /** Unwraps or classifies the failure of a future. */
    static NoAnswerException of(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        if (cause instanceof NoAnswerException classified) {
            return classified;
        }
        // Join the lines, and strip the address that Netty appends.
        String reason =
                String.valueOf(cause.getMessage())
                        .replaceAll("\\s*\\R\\s*", " ")
                        .replaceFirst(": [^ ]*[:/][0-9]+$", "");
        return new NoAnswerException(kindOf(cause), reason);
    }

    private static Kind kindOf(Throwable cause) {
        if (TlsFailure.isWrongHost(cause)) {
            return Kind.WRONG_HOST;
        }
        return TlsFailure.isCertificateRejected(cause) ? Kind.UNTRUSTED : Kind.UNREACHABLE;
    }

    /** Classifies a node's refusal of the handshake. */
    static NoAnswerException ofGreeting(Response greeting) {
        if (greeting instanceof Response.Refused refused && refused.code() == ErrorCode.BUSY) {
            return new NoAnswerException(Kind.BUSY, refused.message());
        }
        if (FailureText.isTooOld(greeting)) {
            return new NoAnswerException(Kind.INCOMPATIBLE, FailureText.TOO_OLD);
        }
        // There is no dedicated error code for this.
        if (greeting instanceof Response.Refused refused
                && refused.code() == ErrorCode.UNSUPPORTED_VERSION
                && refused.message().contains("TLS")) {
            return new NoAnswerException(
                    Kind.INCOMPATIBLE,
                    "requires TLS: specify the cluster's CA certificate with --ca FILE or "
                            + ConnectionOptions.CA_VARIABLE);
        }
        return new NoAnswerException(
                Kind.UNREACHABLE, FailureText.of(greeting).replaceAll("\\s*\\R\\s*", " ").strip());
    }

    Kind kind() {
        return kind;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
