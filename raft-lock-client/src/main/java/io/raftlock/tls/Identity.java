package io.raftlock.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.List;

/**
 * What one end of a connection shows to the other.
 *
 * @param chain the certificate of the key, and then those that lead to an authority
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
    private static final byte[] SAMPLE = {1, 2, 3};

    public Identity {
        chain = List.copyOf(chain);
    }

    /**
     * Reads both PEM files.
     *
     * @throws IllegalArgumentException if one cannot be used, or they do not belong together
     */
    public static Identity read(Path certificate, Path key) {
        Identity read =
                new Identity(
                        new PemFile(key).privateKey(), new PemFile(certificate).certificates());
        if (!read.belongsTogether(key)) {
            throw new IllegalArgumentException(
                    "%s is not the key of the certificate in %s: replace both files"
                            .formatted(key, certificate));
        }
        return read;
    }

    private boolean belongsTogether(Path keyFile) {
        Signature signature;
        byte[] signed;
        try {
            signature =
                    Signature.getInstance(
                            switch (key.getAlgorithm()) {
                                case "EC" -> "SHA256withECDSA";
                                case "RSA" -> "SHA256withRSA";
                                default -> "EdDSA";
                            });
            signature.initSign(key);
            signature.update(SAMPLE);
            signed = signature.sign();
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalArgumentException(
                    "%s has a key that cannot sign (%s): use RSA, EdDSA, P-256, P-384 or P-521"
                            .formatted(keyFile, unsupported.getMessage()),
                    unsupported);
        }
        try {
            signature.initVerify(chain.get(0).getPublicKey());
            signature.update(SAMPLE);
            return signature.verify(signed);
        } catch (GeneralSecurityException ofAnotherKind) {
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
