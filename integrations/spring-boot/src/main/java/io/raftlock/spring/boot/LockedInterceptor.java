package io.raftlock.spring.boot;

import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs methods under their lock. */
final class LockedInterceptor implements MethodInterceptor {
    private static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.support.TransactionSynchronization");
    private static final boolean HAS_JPA =
            isPresent("org.springframework.orm.jpa.EntityManagerHolder")
                    && isPresent("jakarta.persistence.EntityManager");

    private final LockedMethods methods;
    private final ObjectProvider<RaftLockClient> client;
    private final RunningCalls runningCalls;
    private final @Nullable PersistenceContexts persistenceContexts;
    private final @Nullable FinishedTransactionWarning finishedTransactions =
            HAS_TRANSACTIONS ? new FinishedTransactionWarning() : null;

    LockedInterceptor(
            LockedMethods methods,
            ObjectProvider<RaftLockClient> client,
            RunningCalls runningCalls,
            boolean freshPersistenceContext) {
        this.methods = methods;
        this.client = client;
        this.runningCalls = runningCalls;
        this.persistenceContexts =
                HAS_JPA ? new PersistenceContexts(freshPersistenceContext) : null;
    }

    static boolean isPresent(String className) {
        return ClassUtils.isPresent(className, LockedInterceptor.class.getClassLoader());
    }

    /** Cleans up when a {@code try} block ends. */
    interface Scope extends AutoCloseable {
        @Override
        void close();
    }

    LockedMethod methodOf(MethodInvocation invocation) {
        Object target = Objects.requireNonNull(invocation.getThis());
        return Objects.requireNonNull(methods.find(invocation.getMethod(), target.getClass()));
    }

    /** Returns whether the method is locked, and its lock is free again once it has ended. */
    boolean canRetake(MethodInvocation invocation) {
        Object target = Objects.requireNonNull(invocation.getThis());
        LockedMethod method = methods.find(invocation.getMethod(), target.getClass());
        return method != null && !method.hasMinHold();
    }

    LockRequest requestOf(MethodInvocation invocation) {
        Object target = Objects.requireNonNull(invocation.getThis());
        return methodOf(invocation)
                .request(runningCalls.client(client), target, invocation.getArguments());
    }

    @Override
    @SuppressWarnings("try") // the resource is there to be closed
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        LockedMethod method = methodOf(invocation);
        if (isLeftToInnerProxy(method, invocation)) {
            return invocation.proceed();
        }
        runningCalls.requireOpen(invocation);
        LockRequest request = requestOf(invocation);
        if (finishedTransactions != null) {
            finishedTransactions.check(invocation);
        }
        // Inside the same lock, the caller has to see what the method changes.
        boolean isNested = Hold.isBlockedByThisThread(request);
        try (Scope snapshot =
                        !HAS_TRANSACTIONS || isNested
                                ? () -> {}
                                : StaleSnapshotWarning.enter(invocation);
                Scope context =
                        persistenceContexts == null || isNested
                                ? () -> {}
                                : persistenceContexts.enter(invocation)) {
            Hold hold = Reentrancy.acquire(method, request);
            if (hold == null) {
                return method.result() == ResultKind.FUTURE
                        ? CompletableFuture.completedFuture(null)
                        : null;
            }
            try {
                return switch (method.result()) {
                    case VALUE -> run(hold, invocation, invocation::proceed);
                    case STREAM ->
                            run(hold, invocation, () -> Streams.buffer(invocation.proceed()));
                    case FUTURE -> runAsync(hold, invocation);
                };
            } catch (RuntimeException failure) {
                if (!hold.hasCommitted() || !LateLoss.isOfLock(failure)) {
                    throw failure;
                }
                LateLoss.report(failure, invocation);
                return null;
            }
        }
    }

    /**
     * A second auto-proxy creator, as in Apache Shiro's usual setup, gives a bean two proxies. If
     * the inner one can reenter the lock, both take it, so that it encloses all other advice.
     */
    private static boolean isLeftToInnerProxy(LockedMethod method, MethodInvocation invocation) {
        Object target = invocation.getThis();
        if (!(target instanceof Advised) || !LockedProxies.interceptsLocked(target)) {
            return false;
        }
        return method.result() == ResultKind.FUTURE
                || method.kind().isSemaphore()
                || LockedProxies.runsAsynchronously(target, invocation.getMethod());
    }

    @SuppressWarnings("try") // the resource is there to be closed
    private @Nullable Object run(Hold hold, MethodInvocation invocation, LockedToken.Body body)
            throws Throwable {
        Object result;
        try {
            result = call(hold, invocation, body);
        } catch (Throwable thrown) {
            try (Scope end = hold::release) {
                throw thrown;
            }
        }
        try {
            hold.release();
        } catch (LockLostException lost) {
            LateLoss.report(lost, invocation);
        }
        return result;
    }

    private @Nullable Object call(Hold hold, MethodInvocation invocation, LockedToken.Body body)
            throws Throwable {
        NestedAsyncCalls.requireNotRefused(invocation);
        // The call also counts as running while its future or its caller's transaction does.
        hold.onEnd(runningCalls.enter(invocation));
        if (HAS_TRANSACTIONS) {
            ReleaseAfterTransaction.registerIfJoined(hold, invocation);
        }
        return hold.run(body);
    }

    @SuppressWarnings("try") // the resource is there to be closed
    private Object runAsync(Hold hold, MethodInvocation invocation) throws Throwable {
        CompletableFuture<Void> work = new CompletableFuture<>();
        hold.continuesWith(work);
        try {
            Object returned = call(hold, invocation, invocation::proceed);
            CompletionStage<?> task =
                    (CompletionStage<?>)
                            Objects.requireNonNull(
                                    returned, "the method returned null instead of a future");
            NestedAsyncCalls.requireIndependent(task, hold);
            return releaseAfter(task, hold, work);
        } catch (Throwable thrown) {
            // Throwable: whatever ends the method, the lock has to be released.
            work.complete(null);
            try (Scope end = hold::release) {
                throw thrown;
            }
        }
    }

    private static CompletableFuture<Object> releaseAfter(
            CompletionStage<?> task, Hold hold, CompletableFuture<Void> work) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        task.whenComplete(
                (value, failure) -> {
                    CompletableFuture<Void> release = hold.releaseAsync();
                    work.complete(null);
                    release.whenComplete(
                            (released, lost) -> {
                                if (failure != null) {
                                    result.completeExceptionally(failure);
                                } else if (lost != null) {
                                    result.completeExceptionally(lost);
                                } else {
                                    result.complete(value);
                                }
                            });
                });
        return result;
    }
}
