package io.raftlock.server.tls;

import io.netty.util.NetUtil;
import io.raftlock.tls.Identity;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** A certificate authority (CA) that signs the certificates of nodes and clients. */
public final class TrialAuthority {
    /** The name of a CA that belongs to no particular cluster. */
    public static final String COMMON_NAME = "raft-lock trial authority";

    private static final String SUBJECT_KEY_ID_OID = "2.5.29.14";
    private static final int KEY_CERT_SIGN_BIT = 5;
    private static final String SERVER_AUTH_OID = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH_OID = "1.3.6.1.5.5.7.3.2";
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SERIAL_BITS = 127;
    private static final int KEY_ID_BYTES = 20;

    private final Identity caIdentity;

    /** Uses the key and certificates of an existing CA. */
    public TrialAuthority(Identity caIdentity) {
        this.caIdentity = caIdentity;
    }

    /**
     * Reads an existing CA.
     *
     * @param certificate the CA's certificate, followed by those of its issuers
     * @throws IllegalArgumentException if a file is unusable, or the CA cannot sign now
     */
    public static TrialAuthority read(Path certificate, Path key) {
        TrialAuthority authority = new TrialAuthority(Identity.read(certificate, key));
        X509Certificate signer = authority.signer();
        boolean[] usage = signer.getKeyUsage();
        if (signer.getBasicConstraints() < 0 || (usage != null && !usage[KEY_CERT_SIGN_BIT])) {
            throw new IllegalArgumentException(
                    "%s may not sign certificates: use a CA's, with CA:TRUE and the key usage keyCertSign"
                            .formatted(certificate));
        }
        if (authority.expiry().isBefore(Instant.now())) {
            throw new IllegalArgumentException(
                    "the CA in %s expired at %s: use a valid one"
                            .formatted(certificate, authority.expiry()));
        }
        return authority;
    }

    /** Generates a new CA for trials and tests. */
    public static TrialAuthority create(Instant notBefore, Instant notAfter) {
        return create(COMMON_NAME, notBefore, notAfter);
    }

    /** Generates a new CA. */
    public static TrialAuthority create(String commonName, Instant notBefore, Instant notAfter) {
        KeyPair keys = newKeys();
        X500Principal name = principal(commonName);
        byte[] extensions =
                Der.sequence(
                        // Basic constraints: this is a CA.
                        extension("2.5.29.19", true, Der.sequence(Der.booleanTrue())),
                        // Key usage: signing certificates and revocation lists.
                        extension("2.5.29.15", true, Der.bits(1, new byte[] {0b0000_0110})),
                        extension(
                                SUBJECT_KEY_ID_OID,
                                false,
                                Der.octets(keyIdentifier(keys.getPublic()))));
        X509Certificate certificate =
                sign(
                        name,
                        name,
                        keys.getPublic(),
                        notBefore,
                        notAfter,
                        extensions,
                        keys.getPrivate());
        return new TrialAuthority(new Identity(keys.getPrivate(), List.of(certificate)));
    }

    /** Returns the key and certificate of the authority itself. */
    public Identity own() {
        return caIdentity;
    }

    private X509Certificate signer() {
        return caIdentity.chain().get(0);
    }

    /** Returns the CA's own certificate in PEM, without those of its issuers. */
    public String signerPem() {
        return certificatePem(new Identity(caIdentity.key(), List.of(signer())));
    }

    /** Returns when the first certificate in the CA's chain expires. */
    public Instant expiry() {
        return caIdentity.chain().stream()
                .map(each -> each.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /**
     * Generates a key and a certificate for a node.
     *
     * @param hosts names and addresses under which others connect to it
     */
    public Identity node(String id, List<String> hosts, Instant notBefore, Instant notAfter) {
        byte[][] names = hosts.stream().map(TrialAuthority::alternativeName).toArray(byte[][]::new);
        return issue(
                id,
                SERVER_AUTH_OID,
                // Subject alternative names.
                extension("2.5.29.17", false, Der.sequence(names)),
                notBefore,
                notAfter);
    }

    /** Encodes the host as a DNS name (tag 2) or an IP address (tag 7). */
    private static byte[] alternativeName(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? Der.context(2, host.getBytes(StandardCharsets.US_ASCII))
                : Der.context(7, address);
    }

    /** Generates a key and a certificate for a client. */
    public Identity client(String user, Instant notBefore, Instant notAfter) {
        return issue(user, CLIENT_AUTH_OID, new byte[0], notBefore, notAfter);
    }

    private Identity issue(
            String commonName,
            String usageOid,
            byte[] altNamesExtension,
            Instant notBefore,
            Instant notAfter) {
        KeyPair keys = newKeys();
        byte[] extensions =
                Der.sequence(
                        // Key usage: signing handshakes.
                        extension("2.5.29.15", true, Der.bits(7, new byte[] {(byte) 0b1000_0000})),
                        // Extended key usage.
                        extension("2.5.29.37", false, Der.sequence(Der.identifier(usageOid))),
                        authorityKeyIdentifier(),
                        altNamesExtension);
        X509Certificate certificate =
                sign(
                        signer().getSubjectX500Principal(),
                        principal(commonName),
                        keys.getPublic(),
                        notBefore,
                        notAfter,
                        extensions,
                        caIdentity.key());
        // A peer that trusts only the root needs the intermediate certificates.
        Stream<X509Certificate> intermediates =
                caIdentity.chain().stream()
                        .filter(
                                each ->
                                        !each.getSubjectX500Principal()
                                                .equals(each.getIssuerX500Principal()));
        return new Identity(
                keys.getPrivate(), Stream.concat(Stream.of(certificate), intermediates).toList());
    }

    /** Returns the extension that repeats the CA's key identifier, or nothing if it has none. */
    private byte[] authorityKeyIdentifier() {
        byte[] subjectKeyId = signer().getExtensionValue(SUBJECT_KEY_ID_OID);
        return subjectKeyId == null
                ? new byte[0]
                : extension(
                        "2.5.29.35",
                        false,
                        Der.sequence(Der.context(0, Der.content(Der.content(subjectKeyId)))));
    }

    private static X500Principal principal(String commonName) {
        return new X500Principal("CN=" + Rdn.escapeValue(commonName));
    }

    private static byte[] extension(String identifier, boolean isCritical, byte[] value) {
        return Der.sequence(
                Der.identifier(identifier),
                isCritical ? Der.booleanTrue() : new byte[0],
                Der.octets(value));
    }

    private static X509Certificate sign(
            X500Principal issuer,
            X500Principal subject,
            PublicKey key,
            Instant notBefore,
            Instant notAfter,
            byte[] extensions,
            PrivateKey signingKey) {
        SignatureAlgorithm algorithm = SignatureAlgorithm.of(signingKey);
        byte[] content =
                Der.sequence(
                        Der.contextSequence(0, Der.integer(BigInteger.TWO)), // version 3
                        Der.integer(new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE)),
                        algorithm.identifier(),
                        issuer.getEncoded(),
                        Der.sequence(Der.time(notBefore), Der.time(notAfter)),
                        subject.getEncoded(),
                        key.getEncoded(),
                        Der.contextSequence(3, extensions));
        try {
            Signature signature = Signature.getInstance(algorithm.name());
            signature.initSign(signingKey);
            signature.update(content);
            byte[] certificateDer =
                    Der.sequence(content, algorithm.identifier(), Der.bits(0, signature.sign()));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(certificateDer));
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("cannot sign with " + algorithm.name(), impossible);
        }
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("the secp256r1 curve is unavailable", impossible);
        }
    }

    private static byte[] keyIdentifier(PublicKey key) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
            return Arrays.copyOf(digest, KEY_ID_BYTES);
        } catch (GeneralSecurityException impossible) {
            throw new IllegalStateException("SHA-256 is unavailable", impossible);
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
            throw new IllegalStateException("cannot encode the certificate", impossible);
        }
        return pem.toString();
    }

    /** Returns the private key of the identity in PEM. */
    public static String keyPem(Identity identity) {
        return pem("PRIVATE KEY", identity.key().getEncoded());
    }

    private static String pem(String label, byte[] der) {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, lines, label);
    }
}
