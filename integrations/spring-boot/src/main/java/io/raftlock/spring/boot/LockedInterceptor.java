package io.raftlock.spring.boot;

import io.raftlock.client.RaftLockClient;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Runs methods under their lock. */
final class LockedInterceptor implements MethodInterceptor {
    private static final boolean HAS_TRANSACTIONS =
            ClassUtils.isPresent(
                    "org.springframework.transaction.support.TransactionSynchronization",
                    LockedInterceptor.class.getClassLoader());

    private final LockedMethods methods;
    private final ObjectProvider<RaftLockClient> client;

    LockedInterceptor(LockedMethods methods, ObjectProvider<RaftLockClient> client) {
        this.methods = methods;
        this.client = client;
    }

    /** Ends a hold when a {@code try} block ends. */
    private interface Release extends AutoCloseable {
        @Override
        void close();
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        Object target = Objects.requireNonNull(invocation.getThis());
        LockedMethod method =
                Objects.requireNonNull(methods.find(invocation.getMethod(), target.getClass()));
        LockRequest request = method.request(client.getObject(), target, invocation.getArguments());
        return switch (method.result()) {
            case VALUE -> run(request, invocation);
            case FUTURE -> runAsync(request, invocation);
        };
    }

    @SuppressWarnings("try") // the resource is there to be closed
    private static @Nullable Object run(LockRequest request, MethodInvocation invocation)
            throws Throwable {
        HeldLock lock = request.acquireForThread();
        if (lock == null) {
            return null;
        }
        try (Release end = () -> release(lock, invocation)) {
            return LockedToken.during(invocation::proceed, lock);
        }
    }

    private static void release(HeldLock lock, MethodInvocation invocation) {
        Class<?> target = Objects.requireNonNull(invocation.getThis()).getClass();
        if (!HAS_TRANSACTIONS
                || !ReleaseAfterTransaction.register(lock, invocation.getMethod(), target)) {
            lock.release();
        }
    }

    @SuppressWarnings("try") // the resource is there to be closed
    private static Object runAsync(LockRequest request, MethodInvocation invocation)
            throws Throwable {
        HeldLock grant = request.acquireGrant();
        if (grant == null) {
            return CompletableFuture.completedFuture(null);
        }
        try {
            Object task = LockedToken.during(invocation::proceed, grant);
            return releaseAfter(
                    (CompletionStage<?>)
                            Objects.requireNonNull(task, "the method has returned no future"),
                    grant);
        } catch (Throwable thrown) {
            // Throwable: whatever ends the method, the lock has to be released.
            try (Release end = grant::release) {
                throw thrown;
            }
        }
    }

    private static CompletableFuture<Object> releaseAfter(CompletionStage<?> task, HeldLock grant) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        task.whenComplete(
                (value, failure) ->
                        grant.releaseAsync()
                                .whenComplete(
                                        (released, lost) -> {
                                            if (failure != null) {
                                                result.completeExceptionally(failure);
                                            } else if (lost != null) {
                                                result.completeExceptionally(lost);
                                            } else {
                                                result.complete(value);
                                            }
                                        }));
        return result;
    }
}
