package io.raftlock.server.tls;

import io.netty.util.NetUtil;
import io.raftlock.tls.Identity;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** Signs the certificates of nodes and clients, for trials and tests. */
public final class TrialAuthority {
    private static final String COMMON_NAME = "raft-lock trial authority";
    private static final String SERVER = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT = "1.3.6.1.5.5.7.3.2";
    private static final byte[] ECDSA_WITH_SHA256 =
            Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SERIAL_BITS = 127;
    private static final int KEY_ID_BYTES = 20;

    private final Identity own;

    /**
     * Uses the key and certificate of an authority that {@link #create} has made.
     *
     * @throws IllegalArgumentException if it is another one
     */
    public TrialAuthority(Identity own) {
        if (!own.key().getAlgorithm().equals("EC")) {
            throw new IllegalArgumentException(
                    "found a CA with a key of type %s, expected a CA created by this command"
                            .formatted(own.key().getAlgorithm()));
        }
        this.own = own;
    }

    /** Makes a new authority. */
    public static TrialAuthority create(Instant from, Instant until) {
        KeyPair keys = newKeys();
        X500Principal name = named(COMMON_NAME);
        byte[] extensions =
                Der.sequence(
                        extension("2.5.29.19", true, Der.sequence(Der.truth())),
                        // To sign certificates and revocation lists.
                        extension("2.5.29.15", true, Der.bits(1, new byte[] {0b0000_0110})),
                        extension("2.5.29.14", false, Der.octets(idOf(keys.getPublic()))));
        X509Certificate certificate =
                sign(name, name, keys.getPublic(), from, until, extensions, keys.getPrivate());
        return new TrialAuthority(new Identity(keys.getPrivate(), List.of(certificate)));
    }

    /** Returns the key and certificate of the authority itself. */
    public Identity own() {
        return own;
    }

    /**
     * Makes a key and a certificate for a node.
     *
     * @param hosts names and addresses under which others connect to it
     */
    public Identity node(String id, List<String> hosts, Instant from, Instant until) {
        byte[][] names = hosts.stream().map(TrialAuthority::host).toArray(byte[][]::new);
        return issue(id, SERVER, extension("2.5.29.17", false, Der.sequence(names)), from, until);
    }

    private static byte[] host(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? Der.context(2, host.getBytes(StandardCharsets.US_ASCII))
                : Der.context(7, address);
    }

    /** Makes a key and a certificate for a client. */
    public Identity client(String user, Instant from, Instant until) {
        return issue(user, CLIENT, new byte[0], from, until);
    }

    private Identity issue(
            String commonName, String use, byte[] hosts, Instant from, Instant until) {
        KeyPair keys = newKeys();
        X509Certificate authority = own.chain().get(0);
        byte[] extensions =
                Der.sequence(
                        // To sign handshakes.
                        extension("2.5.29.15", true, Der.bits(7, new byte[] {(byte) 0b1000_0000})),
                        extension("2.5.29.37", false, Der.sequence(Der.identifier(use))),
                        extension(
                                "2.5.29.35",
                                false,
                                Der.sequence(Der.context(0, idOf(authority.getPublicKey())))),
                        hosts);
        return new Identity(
                keys.getPrivate(),
                List.of(
                        sign(
                                authority.getSubjectX500Principal(),
                                named(commonName),
                                keys.getPublic(),
                                from,
                                until,
                                extensions,
                                own.key())));
    }

    private static X500Principal named(String commonName) {
        return new X500Principal("CN=" + Rdn.escapeValue(commonName));
    }

    private static byte[] extension(String identifier, boolean isCritical, byte[] value) {
        return Der.sequence(
                Der.identifier(identifier),
                isCritical ? Der.truth() : new byte[0],
                Der.octets(value));
    }

    private static X509Certificate sign(
            X500Principal issuer,
            X500Principal subject,
            PublicKey key,
            Instant from,
            Instant until,
            byte[] extensions,
            PrivateKey by) {
        byte[] content =
                Der.sequence(
                        Der.contextSequence(0, Der.integer(BigInteger.TWO)), // version 3
                        Der.integer(new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE)),
                        ECDSA_WITH_SHA256,
                        issuer.getEncoded(),
                        Der.sequence(Der.time(from), Der.time(until)),
                        subject.getEncoded(),
                        key.getEncoded(),
                        Der.contextSequence(3, extensions));
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(by);
            signature.update(content);
            byte[] signed = Der.sequence(content, ECDSA_WITH_SHA256, Der.bits(0, signature.sign()));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(signed));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK signs with ECDSA", impossible);
        }
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has this curve", impossible);
        }
    }

    private static byte[] idOf(PublicKey key) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
            return Arrays.copyOf(digest, KEY_ID_BYTES);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }

    /** Returns the certificates of the identity in PEM. */
    public static String certificatePem(Identity identity) {
        StringBuilder pem = new StringBuilder();
        try {
            for (X509Certificate each : identity.chain()) {
                pem.append(pem("CERTIFICATE", each.getEncoded()));
            }
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the certificate was read from bytes", impossible);
        }
        return pem.toString();
    }

    /** Returns the private key of the identity in PEM. */
    public static String keyPem(Identity identity) {
        return pem("PRIVATE KEY", identity.key().getEncoded());
    }

    private static String pem(String what, byte[] der) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(what, lines, what);
    }
}
