package io.raftlock.server.tls;

import java.security.PrivateKey;
import java.security.interfaces.EdECKey;

/**
 * The algorithm with which a CA's key signs certificates.
 *
 * @param name its name in the JDK
 * @param oid its object identifier
 */
record SignatureAlgorithm(String name, String oid) {
    private static final SignatureAlgorithm ECDSA =
            new SignatureAlgorithm("SHA256withECDSA", "1.2.840.10045.4.3.2");
    private static final SignatureAlgorithm RSA =
            new SignatureAlgorithm("SHA256withRSA", "1.2.840.113549.1.1.11");
    private static final SignatureAlgorithm ED25519 =
            new SignatureAlgorithm("Ed25519", "1.3.101.112");
    private static final SignatureAlgorithm ED448 = new SignatureAlgorithm("Ed448", "1.3.101.113");

    static SignatureAlgorithm of(PrivateKey key) {
        if (key instanceof EdECKey edwards) {
            return edwards.getParams().getName().equals(ED448.name) ? ED448 : ED25519;
        }
        return key.getAlgorithm().equals("RSA") ? RSA : ECDSA;
    }

    /** Returns the algorithm as a certificate names it. Only RSA has a parameter. */
    byte[] identifier() {
        return Der.sequence(Der.identifier(oid), equals(RSA) ? Der.nullValue() : new byte[0]);
    }
}
