package io.raftlock.server.tls;

import io.netty.util.NetUtil;
import io.raftlock.tls.Identity;

import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

import java.math.BigInteger;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import javax.naming.ldap.Rdn;
import javax.security.auth.x500.X500Principal;

/** A CA for tests, whose certificates have only what a node insists on. */
public record TrialAuthority(Identity own) {
    private static final AtomicLong SERIALS = new AtomicLong();

    private interface Extensions {
        void addTo(X509v3CertificateBuilder draft) throws Exception;
    }

    public static TrialAuthority create(Instant from, Instant until) {
        return create("raft-lock trial authority", from, until);
    }

    public static TrialAuthority create(String name, Instant from, Instant until) {
        return new TrialAuthority(
                issue(
                        null,
                        name,
                        from,
                        until,
                        draft ->
                                draft.addExtension(
                                        Extension.basicConstraints,
                                        true,
                                        new BasicConstraints(true))));
    }

    public Identity node(String id, List<String> hosts, Instant from, Instant until) {
        GeneralName[] names =
                hosts.stream()
                        .map(
                                host ->
                                        new GeneralName(
                                                NetUtil.createByteArrayFromIpAddressString(host)
                                                                == null
                                                        ? GeneralName.dNSName
                                                        : GeneralName.iPAddress,
                                                host))
                        .toArray(GeneralName[]::new);
        return issue(
                own,
                id,
                from,
                until,
                draft ->
                        draft.addExtension(
                                        Extension.extendedKeyUsage,
                                        false,
                                        new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth))
                                .addExtension(
                                        Extension.subjectAlternativeName,
                                        false,
                                        new GeneralNames(names)));
    }

    public Identity client(String user, Instant from, Instant until) {
        return issue(
                own,
                user,
                from,
                until,
                draft ->
                        draft.addExtension(
                                Extension.extendedKeyUsage,
                                false,
                                new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth)));
    }

    /** Without an issuer, the certificate is self-signed. */
    @SuppressWarnings("JavaUtilDate") // The builder takes no other type.
    private static Identity issue(
            Identity issuer, String name, Instant from, Instant until, Extensions extensions) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(256);
            KeyPair keys = generator.generateKeyPair();
            X500Principal subject = new X500Principal("CN=" + Rdn.escapeValue(name));
            X509v3CertificateBuilder draft =
                    new JcaX509v3CertificateBuilder(
                            issuer == null
                                    ? subject
                                    : issuer.chain().get(0).getSubjectX500Principal(),
                            BigInteger.valueOf(SERIALS.incrementAndGet()),
                            Date.from(from),
                            Date.from(until),
                            subject,
                            keys.getPublic());
            extensions.addTo(draft);
            X509Certificate certificate =
                    new JcaX509CertificateConverter()
                            .getCertificate(
                                    draft.build(
                                            new JcaContentSignerBuilder("SHA256withECDSA")
                                                    .build(
                                                            issuer == null
                                                                    ? keys.getPrivate()
                                                                    : issuer.key())));
            return new Identity(keys.getPrivate(), List.of(certificate));
        } catch (Exception failure) {
            throw new AssertionError(failure);
        }
    }

    public static String certificatePem(Identity identity) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : identity.chain()) {
            try {
                text.append(pem("CERTIFICATE", certificate.getEncoded()));
            } catch (CertificateEncodingException failure) {
                throw new AssertionError(failure);
            }
        }
        return text.toString();
    }

    public static String keyPem(Identity identity) {
        return pem("PRIVATE KEY", identity.key().getEncoded());
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                .formatted(label, Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der));
    }
}
