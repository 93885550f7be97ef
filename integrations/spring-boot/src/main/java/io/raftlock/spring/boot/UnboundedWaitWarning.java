package io.raftlock.spring.boot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicBoolean;

/** Warns once that a method of a web application may wait for its lock without a limit. */
final class UnboundedWaitWarning {
    static final String BEAN_NAME = "raftLockUnboundedWaitWarning";

    private static final Logger LOG = LoggerFactory.getLogger(UnboundedWaitWarning.class);

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    void report(Method method) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "@Locked on {} waits without a limit, so an outage of the cluster can block all"
                            + " request threads; set raft-lock.locked.max-wait, for example to 5s",
                    ClassUtils.getQualifiedMethodName(method));
        }
    }
}
