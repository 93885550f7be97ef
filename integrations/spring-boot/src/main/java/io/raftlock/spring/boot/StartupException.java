package io.raftlock.spring.boot;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** The application must not start, because its locks might not protect it. */
final class StartupException extends IllegalStateException {
    private final String problem;
    private final String remedy;

    /** Both arguments are complete sentences. */
    StartupException(String problem, String remedy) {
        super(problem + " " + remedy);
        this.problem = problem;
        this.remedy = remedy;
    }

    /** Replaces the stack trace with the problem and its remedy. */
    static final class Analyzer extends AbstractFailureAnalyzer<StartupException> {
        @Override
        protected FailureAnalysis analyze(Throwable failure, StartupException cause) {
            return new FailureAnalysis(cause.problem, cause.remedy, cause);
        }
    }
}
