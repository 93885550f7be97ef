package io.raftlock.server.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;

/** Inspects the certificate presented by the remote end of a connection. */
public final class PeerCertificate {
    // Types of subject alternative names.
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private PeerCertificate() {}

    /**
     * Returns the most specific common name (CN) in the peer's certificate, or empty if it
     * presented none. The handshake has verified that a trusted CA signed the certificate.
     */
    public static Optional<String> commonName(Channel channel) {
        return certificateOf(channel).flatMap(PeerCertificate::commonName);
    }

    /**
     * Returns why the peer's certificate does not cover the host, as a phrase such as "has a
     * certificate for a, not for b". Returns empty if the host is covered, or if there is no
     * certificate.
     */
    public static Optional<String> objectionToHost(Channel channel, String host) {
        return certificateOf(channel)
                .filter(certificate -> !isFor(certificate, host))
                .map(
                        certificate ->
                                "has a certificate for %s, not for %.255s"
                                        .formatted(hosts(certificate), host));
    }

    /**
     * Returns whether the certificate covers the host. As in HTTPS, an IP address matches only an
     * alternative name of the IP type.
     */
    public static boolean isFor(X509Certificate certificate, String host) {
        List<String> names =
                NetUtil.createByteArrayFromIpAddressString(host) == null
                        ? dnsNames(certificate)
                        : alternativeNames(certificate, IP_ADDRESS);
        return names.stream().anyMatch(name -> covers(name, host));
    }

    /**
     * Returns the subject alternative name that a certificate for the host needs, as OpenSSL writes
     * it.
     */
    static String alternativeNameFor(String host) {
        return (NetUtil.createByteArrayFromIpAddressString(host) == null ? "DNS:" : "IP:") + host;
    }

    /** Returns the hosts that the certificate names, for messages. */
    static String hosts(X509Certificate certificate) {
        List<String> hosts = new ArrayList<>(dnsNames(certificate));
        hosts.addAll(alternativeNames(certificate, IP_ADDRESS));
        return hosts.isEmpty() ? "no host" : String.join(", ", hosts);
    }

    /** Returns the DNS names, or the common name if there are none, as the JDK does for HTTPS. */
    private static List<String> dnsNames(X509Certificate certificate) {
        List<String> names = alternativeNames(certificate, DNS_NAME);
        return names.isEmpty() ? commonName(certificate).stream().toList() : names;
    }

    private static List<String> alternativeNames(X509Certificate certificate, int type) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> name.get(0).equals(type))
                    .map(name -> String.valueOf(name.get(1)))
                    .toList();
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
    }

    /**
     * Returns whether a name in a certificate matches the host. A wildcard matches one label or
     * part of one.
     */
    static boolean covers(String name, String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        if (address != null) {
            return Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
        }
        String pattern =
                Stream.of(name.split("\\*", 2))
                        .map(Pattern::quote)
                        .collect(Collectors.joining("[^.]*", "(?i)", "\\.?"));
        return host.matches(pattern);
    }

    private static Optional<X509Certificate> certificateOf(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return Optional.empty();
        }
        try {
            return tls.engine().getSession().getPeerCertificates()[0]
                            instanceof X509Certificate certificate
                    ? Optional.of(certificate)
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException none) {
            return Optional.empty();
        }
    }

    private static Optional<String> commonName(X509Certificate certificate) {
        return commonName(certificate.getSubjectX500Principal());
    }

    /**
     * Returns the most specific common name: alice in {@code CN=alice,CN=Users,DC=example}. Returns
     * empty if that name is not a string, or if its relative distinguished name has several common
     * names. There is no fallback to a less specific name, which would identify somebody else.
     */
    static Optional<String> commonName(X500Principal subject) {
        try {
            LdapName name = new LdapName(subject.getName());
            for (int i = name.size() - 1; i >= 0; i--) {
                Attribute values = name.getRdn(i).toAttributes().get("CN");
                if (values != null) {
                    return values.size() == 1 && values.get() instanceof String text
                            ? Optional.of(text)
                            : Optional.empty();
                }
            }
            return Optional.empty();
        } catch (NamingException unreadable) {
            return Optional.empty();
        }
    }
}
