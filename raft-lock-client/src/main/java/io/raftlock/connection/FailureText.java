package io.raftlock.connection;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.DecoderException;
import io.raftlock.protocol.Response;
import io.raftlock.tls.TlsFailure;

import org.jspecify.annotations.Nullable;

import java.net.UnknownHostException;
import java.util.Objects;

/**
 * Describes why a connection or request to a node failed, without naming the node. A node has
 * several ports, so the messages point out when the wrong one was used.
 */
public final class FailureText {
    public static final String TOO_OLD =
            "runs a release older than 0.5.0: upgrade the cluster, or use the client and commands of its release";

    private static final String WRONG_PORT = "does not speak the lock protocol";
    private static final String WRONG_PORT_ADVICE = "; clients need the client address of a node";

    /** The first byte of a TLS server's response to a plaintext client. */
    private static final byte TLS_ALERT = 21;

    /** "HTTP", the first bytes of every HTTP response. */
    private static final int HTTP_BYTES = 0x48545450;

    /** "-ERR", the first bytes of an error of the Redis protocol. */
    private static final int REDIS_BYTES = 0x2d455252;

    private FailureText() {}

    /** Describes an answer other than the expected one. */
    public static String of(Response answer) {
        return answer instanceof Response.Refused refused
                ? refused.code() + " " + refused.message()
                : "unexpected response " + answer.kind();
    }

    /** Describes a node's refusal of {@link Handshake#HELLO}. */
    public static String ofRefusedHello(Response refusal) {
        return isTooOld(refusal) ? TOO_OLD : "does not accept this client: " + of(refusal);
    }

    /** Whether this is how the releases before 0.5.0 refuse {@link Handshake#HELLO}. */
    public static boolean isTooOld(Response refusal) {
        return refusal instanceof Response.Refused refused
                && refused.message().matches("this node speaks protocol versions? 1\\b.*");
    }

    static String of(Throwable failure) {
        if (TlsFailure.isCause(failure) || TlsFailure.isClosed(failure)) {
            return TlsFailure.sentence(failure);
        }
        if (failure instanceof DecoderException) {
            return WRONG_PORT + WRONG_PORT_ADVICE;
        }
        return failure instanceof UnknownHostException
                ? "unknown host"
                : Objects.toString(failure.getMessage(), failure.getClass().getSimpleName());
    }

    /**
     * Returns an error message if the first bytes received show that this is the wrong port or
     * protocol, or null otherwise.
     */
    static @Nullable String ofFirstBytes(ByteBuf bytes, boolean isEncrypted) {
        int start = bytes.readerIndex();
        if (bytes.readableBytes() >= Integer.BYTES && bytes.getInt(start) == HTTP_BYTES) {
            return WRONG_PORT
                    + ": it speaks HTTP, as the admin or API address of a node does"
                    + WRONG_PORT_ADVICE;
        }
        if (bytes.readableBytes() >= Integer.BYTES && bytes.getInt(start) == REDIS_BYTES) {
            return WRONG_PORT + ": it speaks the Redis protocol" + WRONG_PORT_ADVICE;
        }
        if (!isEncrypted && bytes.isReadable() && bytes.getByte(start) == TLS_ALERT) {
            return "speaks TLS, which this client is not configured for; call tls(...) on the"
                    + " builder, or pass --ca to the command";
        }
        return null;
    }

    /** Describes a port that closed the connection before it sent anything. */
    static String ofSilentClose(boolean isEncrypted) {
        return "closed the connection without an answer, as "
                + (isEncrypted
                        ? "a node without TLS does"
                        : "the raft address of a node does, or a load balancer without a live node"
                                + WRONG_PORT_ADVICE);
    }
}
