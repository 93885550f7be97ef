package io.raftlock.spring.boot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports the mistakes that stop the application, or are logged once if {@code raft-lock.strict} is
 * off. For use by any thread.
 */
final class StartupErrors {
    static final String STRICT = "raft-lock.strict";

    private static final Logger LOG = LoggerFactory.getLogger(StartupErrors.class);

    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private final boolean isStrict;

    StartupErrors(Environment environment) {
        isStrict = isStrict(environment);
    }

    static boolean isStrict(Environment environment) {
        return Binder.get(environment).bind(STRICT, Boolean.class).orElse(true);
    }

    /** Reports that the method can run without its lock, for a reason that completes "because". */
    void runsUnlocked(Method method, String reason, String remedy) {
        report(
                "@Locked method %s runs without its lock, because %s."
                        .formatted(ClassUtils.getQualifiedMethodName(method), reason),
                remedy);
    }

    /**
     * Reports an annotation that probably cannot work. The message must not depend on a call's
     * values, so that it is logged only once.
     */
    void invalid(InvalidLockedException mistake) {
        if (isStrict) {
            throw mistake;
        }
        String problem = String.valueOf(mistake.getMessage());
        if (logged.add(problem)) {
            LOG.error("{}. {}", problem, mistake.action());
        }
    }

    void report(String problem, String remedy) {
        if (isStrict) {
            throw new StartupException(problem, remedy);
        }
        if (logged.add(problem)) {
            LOG.error("{} {}", problem, remedy);
        }
    }
}
