package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

/**
 * Completes the proxies of beans with locked methods. It has no order, so that it runs after the
 * post-processors that add advice.
 */
final class AdviceChains implements BeanPostProcessor {
    private static final String SPRING_RETRY =
            "org.springframework.retry.annotation.AnnotationAwareRetryOperationsInterceptor";
    private static final String FRAMEWORK_RETRY =
            "org.springframework.resilience.annotation.RetryAnnotationBeanPostProcessor";

    private final boolean movesRetries;
    private final RunningCalls runningCalls;

    /**
     * @param movesRetries whether Spring Retry is put outside of the lock. No order number can do
     *     that: there is none between the defaults of retries and of transactions
     */
    AdviceChains(boolean movesRetries, RunningCalls runningCalls) {
        this.runningCalls = runningCalls;
        this.movesRetries = movesRetries;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            for (Advisor advisor : proxy.getAdvisors()) {
                if (advisor instanceof PointcutAdvisor locked
                        && locked.getAdvice() instanceof LockedInterceptor interceptor) {
                    complete(proxy, locked, interceptor);
                    proxy.addAdvisor(
                            proxy.indexOf(locked),
                            new DefaultPointcutAdvisor(
                                    locked.getPointcut(), runningCalls.register(name)));
                }
            }
        }
        return bean;
    }

    private void complete(Advised proxy, PointcutAdvisor locked, LockedInterceptor interceptor) {
        for (Advisor other : proxy.getAdvisors()) {
            if (other instanceof AsyncAnnotationAdvisor async) {
                proxy.addAdvisor(
                        proxy.indexOf(async),
                        new DefaultPointcutAdvisor(
                                new ComposablePointcut(async.getPointcut())
                                        .intersection(locked.getPointcut()),
                                new NestedAsyncCalls(interceptor)));
            } else if (movesRetries
                    && proxy.indexOf(other) > proxy.indexOf(locked)
                    && other.getAdvice() instanceof MethodInterceptor retry
                    && retry.getClass().getName().equals(SPRING_RETRY)) {
                // Advice between the two, such as a transaction with an order of its own, stays
                // inside of the lock.
                proxy.replaceAdvisor(other, retrying(retry, interceptor, /* outside= */ false));
                proxy.addAdvisor(proxy.indexOf(locked), lateLoss(locked));
                proxy.addAdvisor(
                        proxy.indexOf(locked), retrying(retry, interceptor, /* outside= */ true));
            } else if (isRetry(other) && proxy.indexOf(other) < proxy.indexOf(locked)) {
                proxy.addAdvisor(proxy.indexOf(other), lateLoss(locked));
            }
        }
    }

    private static boolean isRetry(Advisor advisor) {
        String type = advisor.getAdvice().getClass().getNestHost().getName();
        return type.equals(SPRING_RETRY) || type.equals(FRAMEWORK_RETRY);
    }

    private static Advisor lateLoss(PointcutAdvisor locked) {
        return new DefaultPointcutAdvisor(locked.getPointcut(), new LateLoss());
    }

    /**
     * Returns the retry advice for one side of the lock. Methods with a minimum hold are retried
     * inside, because a second attempt would find the lock taken by the first.
     */
    private static Advisor retrying(
            MethodInterceptor retry, LockedInterceptor locks, boolean outside) {
        MethodInterceptor advice =
                call -> locks.canRetake(call) == outside ? retry.invoke(call) : call.proceed();
        return new DefaultPointcutAdvisor(advice);
    }
}
