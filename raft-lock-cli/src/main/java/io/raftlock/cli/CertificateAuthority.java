package io.raftlock.cli;

import io.netty.util.NetUtil;
import io.raftlock.tls.Identity;

import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemWriter;

import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.interfaces.EdECKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A certificate authority (CA) that signs the certificates of nodes and clients.
 *
 * @param own the CA's key and certificate, followed by the certificates of its issuers
 */
public record CertificateAuthority(Identity own) {
    /** The name of a CA that belongs to no particular cluster. */
    public static final String COMMON_NAME = "raft-lock trial authority";

    private static final int KEY_CERT_SIGN_BIT = 5;
    private static final int SERIAL_BITS = 127;
    private static final SecureRandom RANDOM = new SecureRandom();

    /** A step whose checked exceptions only a broken JDK can cause. */
    private interface Step<T> {
        T run() throws GeneralSecurityException, IOException, OperatorCreationException;
    }

    /**
     * Reads an existing CA.
     *
     * @throws IllegalArgumentException if a file is unusable, or the CA cannot sign now
     */
    static CertificateAuthority read(Path certificate, Path key) {
        CertificateAuthority authority = new CertificateAuthority(Identity.read(certificate, key));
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

    /** Generates a new CA. */
    public static CertificateAuthority create(
            String commonName, Instant notBefore, Instant notAfter) {
        return unchecked(
                () -> {
                    KeyPair keys = newKeys();
                    X509v3CertificateBuilder draft =
                            draft(name(commonName), commonName, keys, notBefore, notAfter)
                                    .addExtension(
                                            Extension.basicConstraints,
                                            true,
                                            new BasicConstraints(true))
                                    .addExtension(
                                            Extension.keyUsage,
                                            true,
                                            new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign))
                                    .addExtension(
                                            Extension.subjectKeyIdentifier,
                                            false,
                                            new JcaX509ExtensionUtils()
                                                    .createSubjectKeyIdentifier(keys.getPublic()));
                    return new CertificateAuthority(
                            new Identity(
                                    keys.getPrivate(), List.of(sign(draft, keys.getPrivate()))));
                });
    }

    private X509Certificate signer() {
        return own.chain().get(0);
    }

    /** Returns the CA's own certificate in PEM, without those of its issuers. */
    String signerPem() {
        return certificatePem(new Identity(own.key(), List.of(signer())));
    }

    /** Returns when the first certificate in the CA's chain expires. */
    Instant expiry() {
        return own.chain().stream()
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
        return unchecked(
                () -> issue(id, KeyPurposeId.id_kp_serverAuth, hosts, notBefore, notAfter));
    }

    /** Generates a key and a certificate for a client. */
    public Identity client(String user, Instant notBefore, Instant notAfter) {
        return unchecked(
                () -> issue(user, KeyPurposeId.id_kp_clientAuth, List.of(), notBefore, notAfter));
    }

    private Identity issue(
            String commonName,
            KeyPurposeId purpose,
            List<String> hosts,
            Instant notBefore,
            Instant notAfter)
            throws GeneralSecurityException, IOException, OperatorCreationException {
        KeyPair keys = newKeys();
        X509CertificateHolder issuer = new X509CertificateHolder(signer().getEncoded());
        X509v3CertificateBuilder draft =
                draft(issuer.getSubject(), commonName, keys, notBefore, notAfter)
                        .addExtension(
                                Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                        .addExtension(
                                Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
        SubjectKeyIdentifier issuerKey =
                SubjectKeyIdentifier.fromExtensions(issuer.getExtensions());
        if (issuerKey != null) {
            draft.addExtension(
                    Extension.authorityKeyIdentifier,
                    false,
                    new AuthorityKeyIdentifier(issuerKey.getKeyIdentifier()));
        }
        if (!hosts.isEmpty()) {
            draft.addExtension(
                    Extension.subjectAlternativeName,
                    false,
                    new GeneralNames(
                            hosts.stream()
                                    .map(CertificateAuthority::alternativeName)
                                    .toArray(GeneralName[]::new)));
        }
        List<X509Certificate> chain = new ArrayList<>(List.of(sign(draft, own.key())));
        // A peer that trusts only the root needs the intermediate certificates.
        own.chain().stream()
                .filter(
                        each ->
                                !each.getSubjectX500Principal()
                                        .equals(each.getIssuerX500Principal()))
                .forEach(chain::add);
        return new Identity(keys.getPrivate(), chain);
    }

    private static GeneralName alternativeName(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null
                ? new GeneralName(GeneralName.dNSName, host)
                : new GeneralName(GeneralName.iPAddress, new DEROctetString(address));
    }

    /** Takes the text literally, even if it starts with # or a backslash. */
    private static X500Name name(String commonName) {
        return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
    }

    @SuppressWarnings("JavaUtilDate") // The builder takes no other type.
    private static X509v3CertificateBuilder draft(
            X500Name issuer, String commonName, KeyPair keys, Instant notBefore, Instant notAfter) {
        BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).add(BigInteger.ONE);
        return new JcaX509v3CertificateBuilder(
                issuer,
                serial,
                Date.from(notBefore),
                Date.from(notAfter),
                name(commonName),
                keys.getPublic());
    }

    private static X509Certificate sign(X509v3CertificateBuilder draft, PrivateKey key)
            throws GeneralSecurityException, OperatorCreationException {
        String algorithm =
                key instanceof EdECKey edwards
                        ? edwards.getParams().getName()
                        : "SHA256with" + (key.getAlgorithm().equals("RSA") ? "RSA" : "ECDSA");
        return new JcaX509CertificateConverter()
                .getCertificate(draft.build(new JcaContentSignerBuilder(algorithm).build(key)));
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** Returns the certificates of the identity in PEM. */
    public static String certificatePem(Identity identity) {
        return identity.chain().stream()
                .map(each -> pem("CERTIFICATE", unchecked(each::getEncoded)))
                .collect(Collectors.joining());
    }

    /** Returns the private key of the identity in PEM. */
    public static String keyPem(Identity identity) {
        return pem("PRIVATE KEY", identity.key().getEncoded());
    }

    private static String pem(String label, byte[] der) {
        return unchecked(
                () -> {
                    StringWriter text = new StringWriter();
                    try (PemWriter writer = new PemWriter(text)) {
                        writer.writeObject(new PemObject(label, der));
                    }
                    return text.toString();
                });
    }

    private static <T> T unchecked(Step<T> step) {
        try {
            return step.run();
        } catch (GeneralSecurityException | IOException | OperatorCreationException failure) {
            throw new IllegalStateException(
                    "cannot make a certificate: " + failure.getMessage(), failure);
        }
    }
}
