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

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import javax.net.ssl.SSLPeerUnverifiedException;

/** The certificate that the other end of a connection has shown. */
public final class PeerCertificate {
    // Types of subject alternative names.
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private PeerCertificate() {}

    /**
     * Returns the common name (CN) in the certificate; empty if the other end has shown none. The
     * handshake has checked that an authority of this node has signed it.
     */
    public static Optional<String> commonName(Channel channel) {
        return shown(channel).flatMap(PeerCertificate::commonName);
    }

    /**
     * Returns why the certificate is not for that host, as a sentence without its subject. Empty if
     * it is, or if the connection has none.
     */
    public static Optional<String> objectionToHost(Channel channel, String host) {
        return shown(channel)
                .map(PeerCertificate::hosts)
                .filter(names -> names.stream().noneMatch(name -> covers(name, host)))
                .map(
                        names ->
                                "has a certificate for %s, not for %.255s"
                                        .formatted(String.join(", ", names), host));
    }

    /** As for HTTPS in the JDK, the common name counts if there are no DNS names. */
    private static List<String> hosts(X509Certificate certificate) {
        List<String> hosts = new ArrayList<>(alternativeNames(certificate, DNS_NAME));
        if (hosts.isEmpty()) {
            commonName(certificate).ifPresent(hosts::add);
        }
        hosts.addAll(alternativeNames(certificate, IP_ADDRESS));
        return hosts;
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
     * Whether a name in a certificate is for the host. A star stands for one label, or a part of
     * it.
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

    private static Optional<X509Certificate> shown(Channel channel) {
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
        try {
            return new LdapName(certificate.getSubjectX500Principal().getName())
                    .getRdns().stream()
                            .filter(part -> part.getType().equalsIgnoreCase("CN"))
                            .map(Rdn::getValue)
                            .filter(String.class::isInstance)
                            .map(String.class::cast)
                            .findFirst();
        } catch (InvalidNameException unreadable) {
            return Optional.empty();
        }
    }
}
