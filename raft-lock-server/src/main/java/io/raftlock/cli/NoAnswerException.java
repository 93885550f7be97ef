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
        TIMEOUT,
        TLS_REQUIRED,
        /** The node's version does not support the request. */
        TOO_OLD,
        /** The node is starting, or waiting to join a cluster. */
        NOT_A_MEMBER,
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
        NoAnswerException noAnswer = new NoAnswerException(kindOf(cause), reason);
        noAnswer.initCause(cause);
        return noAnswer;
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
        return TlsRequired.isTlsRefusal(greeting)
                ? new NoAnswerException(Kind.TLS_REQUIRED, TlsRequired.REASON)
                : new NoAnswerException(
                        Kind.UNREACHABLE,
                        FailureText.of(greeting).replaceAll("\\s*\\R\\s*", " ").strip());
    }

    Kind kind() {
        return kind;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
