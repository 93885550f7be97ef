package io.raftlock.io;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A TCP address. A name is resolved on each use, since its addresses may change.
 *
 * @param host a name or an IP address in lower case; an IPv6 address is in brackets
 */
public record HostPort(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final int MAX_HOST_LENGTH = 253;
    private static final String HOST_REGEX = "(\\[[0-9A-Fa-f:.]+(?:%[\\w.-]+)?]|[\\w.-]+)";
    private static final Pattern HOST_PORT_PATTERN = Pattern.compile(HOST_REGEX + ":([0-9]+)");
    private static final Pattern HOST_PATTERN = Pattern.compile(HOST_REGEX);
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]", "[0:0:0:0:0:0:0:0]");

    /**
     * Validates the address, and converts the host to lower case.
     *
     * @throws IllegalArgumentException if the host is malformed or the port is out of range
     */
    public HostPort {
        host = parseHost(host);
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "found port %s, expected a port from 1 to %s".formatted(port, MAX_PORT));
        }
    }

    /** Checks a host without a port, and returns it in lower case. */
    public static String parseHost(String text) {
        String host = text.toLowerCase(Locale.ROOT);
        if (!HOST_PATTERN.matcher(host).matches() || host.length() > MAX_HOST_LENGTH) {
            throw new IllegalArgumentException(
                    "found host \"%s\", expected a host name or an IP address".formatted(host));
        }
        return host;
    }

    /**
     * Parses {@code host:port}.
     *
     * @throws IllegalArgumentException if the text has another form or the port is out of range
     */
    public static HostPort parse(String text) {
        Matcher parts = HOST_PORT_PATTERN.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "found \"%s\", expected host:port such as 127.0.0.1:7101".formatted(text));
        }
        String port = parts.group(2);
        if (port.length() > 5) {
            throw new IllegalArgumentException(
                    "found port %s, expected a port from 1 to %s".formatted(port, MAX_PORT));
        }
        return new HostPort(parts.group(1), Integer.parseInt(port));
    }

    /** Like {@link #parse}, but returns empty for text that is no address. */
    public static Optional<HostPort> tryParse(String text) {
        try {
            return Optional.of(parse(text));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /**
     * Whether the address means all interfaces: a node can listen on it, but nobody can connect.
     */
    public boolean isWildcard() {
        return WILDCARDS.contains(host);
    }

    /** Whether only processes on the same machine can connect. Resolves the host now. */
    public boolean isLoopback() {
        InetAddress address = resolve().getAddress();
        return address != null && address.isLoopbackAddress();
    }

    /** Resolves the host now. If that fails, the result is marked as unresolved. */
    public InetSocketAddress resolve() {
        return new InetSocketAddress(hostWithoutBrackets(), port);
    }

    /** Returns an address that is resolved on connecting. */
    public InetSocketAddress unresolved() {
        return InetSocketAddress.createUnresolved(hostWithoutBrackets(), port);
    }

    /** Returns the host as a resolver or a certificate knows it. */
    public String hostWithoutBrackets() {
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    @Override
    public String toString() {
        return host + ":" + port;
    }
}
