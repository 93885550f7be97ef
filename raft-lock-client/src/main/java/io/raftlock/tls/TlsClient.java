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

/** The client side of a TLS connection. Supports only TLS 1.3. */
public final class TlsClient {
    /** The only supported protocol version. */
    public static final String PROTOCOL = "TLSv1.3";

    private final SslContext context;

    /**
     * Creates a TLS client.
     *
     * @param identity presented to servers that request a certificate, or null for none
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
     * Returns the handler for a new connection. It buffers writes until the handshake is complete.
     *
     * @param host the host that the server's certificate must match
     * @param executor runs the handshake computations, which would otherwise block the event loop
     * @param timeout the handshake timeout
     */
    public SslHandler handler(
            ByteBufAllocator allocator,
            String host,
            int port,
            Executor executor,
            Duration timeout) {
        SslHandler handler = new TlsHandler(context.newEngine(allocator, host, port), executor);
        handler.setHandshakeTimeoutMillis(timeout.toMillis());
        if (UnderscoreHosts.appliesTo(host)) {
            // The JDK rejects host names with an underscore, so PeerTrust verifies them instead.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("");
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }
}
