package io.raftlock.spring.boot;

import io.raftlock.client.LockLostException;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

/**
 * Carries a loss that is noticed after the method has succeeded past the retry advice. The method's
 * transaction has committed by then, and another attempt would apply it twice.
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

    /** Throws the loss, now or once the call has left the retry advice. */
    static void report(LockLostException loss, MethodInvocation invocation) {
        if (invocation instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(REPORT) instanceof Report report) {
            report.loss = loss;
        } else {
            throw loss;
        }
    }

    private static final class Report {
        @Nullable LockLostException loss;
    }
}
