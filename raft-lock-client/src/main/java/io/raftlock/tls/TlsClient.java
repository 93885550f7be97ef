package io.raftlock.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.Executor;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** The end of a connection that has connected to the other one. Speaks TLS 1.3 alone. */
public final class TlsClient {
    /** The only version that is spoken. */
    public static final String PROTOCOL = "TLSv1.3";

    private final SslContext context;

    /**
     * @param identity shown to servers that ask for it, or null for none
     */
    public TlsClient(PeerTrust trust, @Nullable Identity identity) {
        SslContextBuilder builder =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .protocols(PROTOCOL)
                        .endpointIdentificationAlgorithm("HTTPS")
                        .trustManager(trust);
        if (identity != null) {
            builder.keyManager(identity.key(), identity.certificates());
        }
        try {
            context = builder.build();
        } catch (SSLException unusable) {
            throw new IllegalArgumentException(
                    "TLS cannot be used: " + unusable.getMessage(), unusable);
        }
    }

    /**
     * Returns the handler for a new connection. It holds back what is sent until the handshake is
     * complete.
     *
     * @param host that the server's certificate must be for
     * @param threads on which the handshake is computed, as it would delay the event loop
     * @param limit for the handshake
     */
    public SslHandler handler(
            ByteBufAllocator allocator, String host, int port, Executor threads, Duration limit) {
        SslHandler handler = context.newHandler(allocator, host, port, threads);
        handler.setHandshakeTimeoutMillis(limit.toMillis());
        if (UnderscoreHosts.includes(host)) {
            // PeerTrust verifies such a host in place of the JDK.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("");
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }
}
