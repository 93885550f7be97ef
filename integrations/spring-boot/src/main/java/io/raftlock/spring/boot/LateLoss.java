package io.raftlock.spring.boot;

import io.raftlock.client.LockLostException;
import io.raftlock.client.guard.StaleTokenException;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Carries a failure of a lock past the retry advice if the method has succeeded, or has committed a
 * transaction. Another attempt would apply its changes twice.
 */
final class LateLoss implements MethodInterceptor {
    private static final String REPORT = LateLoss.class.getName();

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Report report = new Report();
        ((ProxyMethodInvocation) invocation).setUserAttribute(REPORT, report);
        Object result = invocation.proceed();
        if (report.loss != null) {
            throw report.loss;
        }
        return result;
    }

    /** Returns whether a lock has failed, and not the application's own work. */
    static boolean isOfLock(RuntimeException failure) {
        return failure instanceof LockLostException
                || failure instanceof StaleTokenException
                || failure instanceof LockNotAcquiredException;
    }

    /** Throws the failure, now or once the call has left the retry advice. */
    static void report(RuntimeException loss, MethodInvocation invocation) {
        if (invocation instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(REPORT) instanceof Report report) {
            report.loss = loss;
        } else {
            throw loss;
        }
    }

    private static final class Report {
        @Nullable RuntimeException loss;
    }
}
