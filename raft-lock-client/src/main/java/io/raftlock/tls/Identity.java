package io.raftlock.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * The private key and certificate chain with which one end of a connection authenticates.
 *
 * @param chain the key's certificate, followed by the certificates that link it to a CA
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
    private static final byte[] TEST_MESSAGE = {1, 2, 3};

    public Identity {
        chain = List.copyOf(chain);
    }

    /**
     * Reads both PEM files.
     *
     * @throws IllegalArgumentException if a file is unusable, or the key does not match the
     *     certificate
     */
    public static Identity read(Path certificate, Path key) {
        Identity identity =
                new Identity(
                        new PemFile(key).privateKey(), new PemFile(certificate).certificates());
        if (!identity.keyMatchesCertificate(key)) {
            throw new IllegalArgumentException(
                    "%s is not the key of the certificate in %s: replace both files"
                            .formatted(key, certificate));
        }
        return identity;
    }

    private boolean keyMatchesCertificate(Path keyFile) {
        Signature signature;
        byte[] signatureBytes;
        try {
            signature =
                    Signature.getInstance(
                            switch (key.getAlgorithm()) {
                                case "EC" -> "SHA256withECDSA";
                                case "RSA" -> "SHA256withRSA";
                                default -> "EdDSA";
                            });
            signature.initSign(key);
            signature.update(TEST_MESSAGE);
            signatureBytes = signature.sign();
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalArgumentException(
                    "%s has a key that cannot sign (%s): use RSA, EdDSA, P-256, P-384 or P-521"
                            .formatted(keyFile, unsupported.getMessage()),
                    unsupported);
        }
        try {
            signature.initVerify(chain.get(0).getPublicKey());
            signature.update(TEST_MESSAGE);
            return signature.verify(signatureBytes);
        } catch (GeneralSecurityException differentKeyType) {
            return false;
        }
    }

    X509Certificate[] certificates() {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public String toString() {
        return "Identity[" + chain.get(0).getSubjectX500Principal() + "]";
    }
}
