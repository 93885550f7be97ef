package io.raftlock.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.NetUtil;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;

/** The client side of a TLS connection. Supports only TLS 1.3. */
public final class TlsClient {
    /** The only supported protocol version. */
    public static final String PROTOCOL = "TLSv1.3";

    private static final Pattern HOST_NAME =
            Pattern.compile("(?=.{1,253}$)(\\w([\\w-]{0,61}\\w)?\\.)*\\w([\\w-]{0,61}\\w)?");

    private final SslContext context;

    /** The names to verify in place of an endpoint's host, by {@code host:port} in lower case. */
    private final Map<String, String> serverNames;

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
        serverNames = Map.of();
    }

    private TlsClient(SslContext context, Map<String, String> serverNames) {
        this.context = context;
        this.serverNames = serverNames;
    }

    /**
     * Returns a copy that verifies the certificates at these endpoints against the name instead of
     * their host. Any other address is still verified against its own host, so that a caller behind
     * a tunnel can go directly to a leader that it can reach.
     *
     * @param endpoints each as {@code host:port} or {@code [IPv6]:port}
     * @throws IllegalArgumentException if the name is neither a host name nor an IP address
     */
    public TlsClient withServerName(String name, Collection<String> endpoints) {
        requireServerName(name);
        Map<String, String> names = new HashMap<>();
        for (String endpoint : endpoints) {
            names.put(endpoint.replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT), name);
        }
        return new TlsClient(context, Map.copyOf(names));
    }

    /**
     * Returns the name.
     *
     * @throws IllegalArgumentException if it is neither a host name nor an IP address
     */
    public static String requireServerName(String name) {
        if (!HOST_NAME.matcher(name).matches() && !NetUtil.isValidIpV6Address(name)) {
            throw new IllegalArgumentException(
                    "found the server name \"%s\", expected a host name or an IP address without a port"
                            .formatted(name));
        }
        return name;
    }

    /**
     * Returns the handler for a new connection. It buffers writes until the handshake is complete.
     *
     * @param host the host that the server's certificate must match, unless it has a server name
     * @param executor runs the handshake computations, which would otherwise block the event loop
     * @param timeout the handshake timeout
     */
    public SslHandler handler(
            ByteBufAllocator allocator,
            String host,
            int port,
            Executor executor,
            Duration timeout) {
        String name = serverNames.getOrDefault(host.toLowerCase(Locale.ROOT) + ":" + port, host);
        SslHandler handler = new TlsHandler(context.newEngine(allocator, name, port), executor);
        handler.setHandshakeTimeoutMillis(timeout.toMillis());
        // Set on the engine, because Netty's builder has no such option before 4.1.112. The JDK
        // rejects host names with an underscore, so PeerTrust verifies them instead.
        SSLParameters parameters = handler.engine().getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm(
                UnderscoreHosts.appliesTo(name) ? "" : "HTTPS");
        handler.engine().setSSLParameters(parameters);
        return handler;
    }
}
