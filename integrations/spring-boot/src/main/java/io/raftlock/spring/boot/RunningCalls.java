package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.beans.factory.BeanCreationNotAllowedException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The calls of {@link Locked} methods that have their lock, by the name of their bean. For use by
 * any thread.
 *
 * <p>This bean is created before any bean with such a method, so Spring destroys it after them.
 */
final class RunningCalls implements DisposableBean {
    static final String BEAN_NAME = "raftLockRunningCalls";
    static final Predicate<String> ALL_BEANS = bean -> true;

    private static final Logger LOG = LoggerFactory.getLogger(RunningCalls.class);
    private static final String BEAN_ATTRIBUTE = RunningCalls.class.getName();

    /** Compared by identity, because a thread may have several calls of one method. */
    private static final class Call {
        final String bean;
        final Method method;
        final Thread thread = Thread.currentThread();

        Call(MethodInvocation invocation) {
            bean = beanOf(invocation);
            method = invocation.getMethod();
        }
    }

    private final Set<String> lockedBeans = ConcurrentHashMap.newKeySet();

    private volatile @Nullable RaftLockClient retainedClient;

    // Guarded by this.
    private final Set<Call> calls = new HashSet<>();
    private final List<Predicate<String>> closed = new ArrayList<>();
    private Predicate<String> closing = bean -> false;
    private boolean hasTimedOut;
    private @Nullable String destroyedBean;
    private @Nullable Thread destroyingThread;

    /** Returns the advice that tells this class the name of a bean. It must precede the lock. */
    MethodInterceptor register(String bean) {
        lockedBeans.add(bean);
        return invocation -> {
            ((ProxyMethodInvocation) invocation).setUserAttribute(BEAN_ATTRIBUTE, bean);
            return invocation.proceed();
        };
    }

    /** Returns the names of the beans with locked methods that have been created. */
    Set<String> lockedBeans() {
        return Set.copyOf(lockedBeans);
    }

    /** Keeps the client for later calls, since the context may forget it before it is closed. */
    void retain(ObjectProvider<RaftLockClient> client) {
        try {
            retainedClient = client.getIfUnique();
        } catch (BeanCreationNotAllowedException lazy) {
            LOG.debug("the client for locked methods has never been used", lazy);
        }
    }

    /** Returns the client for a new call. */
    RaftLockClient client(ObjectProvider<RaftLockClient> client) {
        RaftLockClient retained = retainedClient;
        return retained == null ? client.getObject() : retained;
    }

    private static String beanOf(MethodInvocation invocation) {
        return invocation instanceof ProxyMethodInvocation proxied
                        && proxied.getUserAttribute(BEAN_ATTRIBUTE) instanceof String name
                ? name
                : "";
    }

    /**
     * Checks that a call may begin.
     *
     * @throws IllegalStateException if its bean is destroyed, or about to be
     */
    synchronized void requireOpen(MethodInvocation invocation) {
        String bean = beanOf(invocation);
        if (bean.equals(destroyedBean) && Thread.currentThread().equals(destroyingThread)) {
            return;
        }
        // A running method may need a nested one to finish.
        if (closed.stream().anyMatch(beans -> beans.test(bean))
                || (closing.test(bean) && Hold.running().isEmpty() && Hold.retained().isEmpty())) {
            throw new IllegalStateException(
                    ("%s was not run, because the application is shutting down and its bean is"
                                    + " closed; stop the caller earlier, for example from a SmartLifecycle")
                            .formatted(ClassUtils.getQualifiedMethodName(invocation.getMethod())));
        }
    }

    /**
     * Records a call until the result is run.
     *
     * @throws IllegalStateException if its bean is destroyed, or about to be
     */
    synchronized Runnable enter(MethodInvocation invocation) {
        requireOpen(invocation);
        Call call = new Call(invocation);
        calls.add(call);
        return () -> exit(call);
    }

    private synchronized void exit(Call call) {
        calls.remove(call);
        notifyAll();
    }

    /** Waits for the calls on these beans that are running now, but not for later ones. */
    synchronized void await(Predicate<String> beans, ShutdownTimeout timeout) {
        Set<Call> running = Set.copyOf(calls);
        timeout.spend(limit -> awaitEnd(c -> beans.test(c.bean) && running.contains(c), limit));
    }

    /** Waits until no call on these beans is running, and refuses all later ones. */
    synchronized void close(Predicate<String> beans, ShutdownTimeout timeout) {
        // These calls may still start others, on any thread.
        await(beans, timeout);
        closing = beans;
        timeout.spend(limit -> awaitEnd(call -> beans.test(call.bean), limit));
        closed.add(beans);
    }

    /** Lets this thread call a bean while it runs that bean's destroy methods, and no other. */
    synchronized void admitOwnCalls(String bean) {
        destroyedBean = bean;
        destroyingThread = Thread.currentThread();
    }

    /** An interrupt ends the wait, and the interrupt flag stays set. */
    private synchronized void awaitEnd(Predicate<Call> awaited, Duration limit) {
        long startNanos = System.nanoTime();
        try {
            for (Call call = find(awaited); call != null; call = find(awaited)) {
                long leftNanos = limit.toNanos() - (System.nanoTime() - startNanos);
                if (leftNanos <= 0) {
                    warnOnce(call);
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Ignores a method that is itself closing the application. */
    private @Nullable Call find(Predicate<Call> awaited) {
        boolean isInMethod = !Hold.running().isEmpty() || !Hold.retained().isEmpty();
        return calls.stream()
                .filter(call -> !isInMethod || !call.thread.equals(Thread.currentThread()))
                .filter(awaited)
                .findAny()
                .orElse(null);
    }

    private void warnOnce(Call call) {
        if (!hasTimedOut) {
            hasTimedOut = true;
            LOG.warn(
                    "{} is still running, and may lose its bean and its lock; raise {}, or make the"
                            + " method return on ContextClosedEvent",
                    ClassUtils.getQualifiedMethodName(call.method),
                    ShutdownTimeout.PROPERTY);
        }
    }

    @Override
    public synchronized void destroy() {
        closed.add(ALL_BEANS);
    }
}
