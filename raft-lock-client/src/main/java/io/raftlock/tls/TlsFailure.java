package io.raftlock.tls;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeTimeoutException;

import org.jspecify.annotations.Nullable;

import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.crypto.BadPaddingException;
import javax.net.ssl.SSLException;

/** Classifies and describes TLS failures. */
public final class TlsFailure {
    private static final Pattern ALERT = Pattern.compile("fatal alert: (\\w+)");

    private TlsFailure() {}

    /** Whether TLS is the cause of the failure. */
    public static boolean isCause(Throwable failure) {
        return hasCause(failure, SSLException.class) || isCertificateRejected(failure);
    }

    /** Whether this end has rejected the peer's certificate. */
    public static boolean isCertificateRejected(Throwable failure) {
        return hasCause(failure, CertificateException.class);
    }

    /** Whether the peer's certificate was rejected only because it is for another host. */
    public static boolean isWrongHost(Throwable failure) {
        return hasCause(failure, WrongHostException.class);
    }

    /**
     * Whether the peer closed the connection without giving a reason, as a peer without TLS does.
     * This includes a peer that aborts early in the handshake: its alert is not encrypted yet, so
     * decrypting it fails.
     */
    public static boolean isClosed(Throwable failure) {
        return hasCause(failure, ClosedChannelException.class)
                || hasCause(failure, BadPaddingException.class);
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a phrase that completes a sentence about the peer, such as "does not speak TLS". */
    public static String sentence(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String phrase = phraseFor(cause);
            if (phrase != null) {
                return phrase;
            }
        }
        String message = String.valueOf(failure.getMessage());
        String detail = failure.getCause() == null ? null : failure.getCause().getMessage();
        return "failed in the TLS handshake: "
                + (detail == null || message.contains(detail)
                        ? message
                        : "%s (%s)".formatted(message, detail));
    }

    private static @Nullable String phraseFor(Throwable failure) {
        if (failure instanceof CertificateException) {
            return failure.getMessage();
        }
        if (failure instanceof NotSslRecordException) {
            return "does not speak TLS";
        }
        if (failure instanceof SslHandshakeTimeoutException) {
            return "did not complete the TLS handshake in time";
        }
        if (failure instanceof ClosedChannelException || failure instanceof BadPaddingException) {
            return "closed the connection during the TLS handshake";
        }
        Matcher alert = ALERT.matcher(String.valueOf(failure.getMessage()));
        return failure instanceof SSLException && alert.find() ? phraseFor(alert.group(1)) : null;
    }

    private static String phraseFor(String alert) {
        if (alert.equals("certificate_required")) {
            return "requires a certificate";
        }
        if (alert.contains("certificate") || alert.equals("unknown_ca")) {
            return "rejected the certificate presented to it (%s); its log says why"
                    .formatted(alert);
        }
        return alert.equals("protocol_version")
                ? "does not speak TLS 1.3"
                : "refused the TLS handshake: " + alert;
    }
}
