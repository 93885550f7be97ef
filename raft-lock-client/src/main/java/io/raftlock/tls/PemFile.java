package io.raftlock.tls;

import io.raftlock.io.UserFile;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A PEM file with certificates or a private key. If the file is unreadable or invalid, the methods
 * that read it throw an {@link IllegalArgumentException} whose message names the file and says what
 * was found and what was expected.
 */
public record PemFile(Path path) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

    /** Matches the start of a key, and the header that marks a PKCS#1 or SEC1 key as encrypted. */
    private static final Pattern KEY_START =
            Pattern.compile(
                    "-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----(\\s*Proc-Type: *4,ENCRYPTED)?");

    private static final List<String> KEY_ALGORITHMS = List.of("EC", "RSA", "EdDSA");

    /** Returns all certificates, in file order. */
    public List<X509Certificate> certificates() {
        List<X509Certificate> certificates =
                BLOCK.matcher(text())
                        .results()
                        .filter(block -> block.group(1).endsWith("CERTIFICATE"))
                        .map(block -> certificate(decodeBase64(block.group(2))))
                        .toList();
        if (certificates.isEmpty()) {
            throw invalidFile(
                    "has no certificate, expected one in PEM (-----BEGIN CERTIFICATE-----)");
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] der) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException damaged) {
            throw invalidFile("has a damaged certificate: replace the file");
        }
    }

    /** Returns the first private key, which may be in PKCS#8, PKCS#1 (RSA) or SEC1 (EC). */
    public PrivateKey privateKey() {
        String text = text();
        Matcher start = KEY_START.matcher(text);
        if (!start.find()) {
            throw invalidFile(
                    "has no private key, expected one in PEM (-----BEGIN PRIVATE KEY-----)");
        }
        String label = start.group(1);
        if (label.startsWith("ENCRYPTED") || start.group(2) != null) {
            throw invalidFile(
                    "has an encrypted key: decrypt it with \"openssl pkey -in %s -out plain.key\""
                            .formatted(path.getFileName()));
        }
        byte[] key = firstBlock(text, label);
        if (key == null) {
            throw invalidFile("has a truncated private key: replace the file");
        }
        return privateKey(
                switch (label) {
                    case "PRIVATE KEY" -> key;
                    case "RSA PRIVATE KEY" -> Pkcs8.fromPkcs1(key);
                    case "EC PRIVATE KEY" -> fromSec1(key, text);
                    default ->
                            throw invalidFile(
                                    "has a key of type %s, expected one in PKCS#8, PKCS#1 or SEC1"
                                            .formatted(label));
                });
    }

    private byte[] fromSec1(byte[] key, String text) {
        byte[] pkcs8 = Pkcs8.fromSec1(key, firstBlock(text, "EC PARAMETERS"));
        if (pkcs8 == null) {
            throw invalidFile("has an EC key that is damaged or names no curve: replace the file");
        }
        return pkcs8;
    }

    private byte @Nullable [] firstBlock(String text, String label) {
        Matcher blocks = BLOCK.matcher(text);
        while (blocks.find()) {
            if (blocks.group(1).equals(label)) {
                return decodeBase64(blocks.group(2));
            }
        }
        return null;
    }

    private PrivateKey privateKey(byte[] pkcs8) {
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm)
                        .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (InvalidKeySpecException wrongAlgorithm) {
                // Try the next algorithm.
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("this JDK does not support " + algorithm, missing);
            }
        }
        throw invalidFile(
                "has a private key that is damaged, or is not RSA, EdDSA or EC on a named curve");
    }

    private byte[] decodeBase64(String base64) {
        try {
            return Base64.getMimeDecoder().decode(base64);
        } catch (IllegalArgumentException damaged) {
            throw invalidFile("is damaged: replace it");
        }
    }

    private String text() {
        return new String(UserFile.read(path), StandardCharsets.ISO_8859_1);
    }

    private IllegalArgumentException invalidFile(String problem) {
        return new IllegalArgumentException(path + " " + problem);
    }
}
