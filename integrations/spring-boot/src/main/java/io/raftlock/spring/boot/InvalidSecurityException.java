package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/**
 * The settings for TLS or the credentials cannot be used. Spring's own exception would print
 * values, and is reported only for a property that is set.
 */
final class InvalidSecurityException extends RuntimeException {
    InvalidSecurityException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Reports it without a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<InvalidSecurityException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, InvalidSecurityException cause) {
            return new FailureAnalysis(
                    cause.getMessage(),
                    "Correct the properties, or the file that they refer to.",
                    cause);
        }
    }
}
