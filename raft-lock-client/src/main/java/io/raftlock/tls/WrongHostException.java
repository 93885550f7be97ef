package io.raftlock.tls;

import java.security.cert.CertificateException;

/** A certificate is trusted, but was issued for other hosts. */
final class WrongHostException extends CertificateException {
    WrongHostException(String message, CertificateException cause) {
        super(message, cause);
    }
}
