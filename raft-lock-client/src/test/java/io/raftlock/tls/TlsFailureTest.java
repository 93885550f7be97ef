package io.raftlock.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.security.GeneralSecurityException;

import javax.net.ssl.SSLException;

class TlsFailureTest {
    @Test
    void anUnknownFailureIsReportedWithItsCause() {
        Exception cause = new GeneralSecurityException("the record is too short");

        assertThat(TlsFailure.sentence(new SSLException("Unexpected exception", cause)))
                .endsWith("Unexpected exception (the record is too short)");
        assertThat(TlsFailure.sentence(new SSLException(cause)))
                .containsOnlyOnce("the record is too short");
    }
}
