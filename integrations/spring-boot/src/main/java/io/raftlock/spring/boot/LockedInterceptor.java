package io.raftlock.spring.boot;

import io.raftlock.client.InterruptibleWork;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.OneLine;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

import java.sql.SQLException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Runs methods under their lock. */
final class LockedInterceptor implements MethodInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(LockedInterceptor.class);
    static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.support.TransactionSynchronization");
    static final boolean HAS_JPA =
            isPresent("org.springframework.orm.jpa.EntityManagerHolder")
                    && isPresent("jakarta.persistence.EntityManager");

    private static final int MAX_CAUSES = 20;

    private final LockedMethods methods;
    private final ObjectProvider<RaftLockClient> client;
    private final RunningCalls runningCalls;
    private final boolean isStrict;

    LockedInterceptor(
            LockedMethods methods,
            ObjectProvider<RaftLockClient> client,
            RunningCalls runningCalls,
            boolean isStrict) {
        this.methods = methods;
        this.client = client;
        this.runningCalls = runningCalls;
        this.isStrict = isStrict;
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
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        LockedMethod method = methodOf(invocation);
        if (isLeftToInnerProxy(method, invocation)) {
            return invocation.proceed();
        }
        runningCalls.requireOpen(invocation);
        LockRequest request = requestOf(invocation);
        // Under the same lock, the outer call has dealt with what is older than the lock.
        boolean isNested = Hold.blocking(request, Hold.running()) != null;
        LockedCall call =
                new LockedCall(
                        invocation,
                        method.result(),
                        HAS_JPA && !isNested
                                ? new PersistenceContexts(invocation, isStrict)
                                : null);
        LockedToken.Body locked = () -> acquireAndRun(method, request, call, invocation);
        return HAS_TRANSACTIONS
                ? EndedTransaction.runOutside(invocation, locked)
                : locked.proceed();
    }

    private @Nullable Object acquireAndRun(
            LockedMethod method, LockRequest request, LockedCall call, MethodInvocation invocation)
            throws Throwable {
        Hold hold = Reentrancy.acquire(method, request);
        if (hold == null) {
            return method.result() == ResultKind.FUTURE
                    ? CompletableFuture.completedFuture(null)
                    : null;
        }
        try {
            return switch (method.result()) {
                case VALUE -> run(hold, call, invocation, invocation::proceed);
                case STREAM, ANY ->
                        run(hold, call, invocation, () -> Streams.buffer(invocation.proceed()));
                case FUTURE -> runAsync(hold, call, invocation);
            };
        } catch (RuntimeException failure) {
            if (!hold.hasCommitted() || !LateLoss.isOfLock(failure)) {
                throw failure;
            }
            LateLoss.report(failure, invocation);
            return null;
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
    private @Nullable Object run(
            Hold hold, LockedCall call, MethodInvocation invocation, LockedToken.Body body)
            throws Throwable {
        Object result;
        try {
            result = enter(hold, call, invocation, body);
        } catch (Throwable thrown) {
            try (Scope end = hold::release) {
                throw thrown;
            }
        }
        try {
            hold.release();
        } catch (LockLostException lost) {
            if (call.hasCommittedGuarded(hold)) {
                logHarmless(lost);
            } else {
                LateLoss.report(lost, invocation);
            }
        }
        return result;
    }

    /** The fence has kept later holders waiting until the commit. */
    private static void logHarmless(Throwable lost) {
        LOG.warn(
                "a guarded transaction has committed, but its lock's release failed: {}",
                OneLine.of(lost.toString()));
    }

    private @Nullable Object enter(
            Hold hold, LockedCall call, MethodInvocation invocation, LockedToken.Body body)
            throws Throwable {
        NestedAsyncCalls.requireNotRefused(invocation);
        // The call also counts as running while its future or its caller's transaction does.
        hold.onEnd(runningCalls.enter(invocation));
        if (HAS_TRANSACTIONS) {
            ReleaseAfterTransaction.registerIfJoined(hold, invocation);
        }
        try {
            return hold.run(body);
        } catch (RuntimeException failure) {
            hold.requireNoEarlyCommit(failure);
            throw explain(failure, hold);
        } catch (Exception failure) {
            hold.requireNoEarlyCommit(failure);
            throw failure;
        } finally {
            call.endWork();
            if (hold.hasBrokenConnection()) {
                call.dropConnections();
            }
        }
    }

    /** A lost lock ends a guarded or limited transaction, and its connection with it. */
    private static RuntimeException explain(RuntimeException failure, Hold hold) {
        if ((hold.timeLimit() == null && !hold.isGuarded())
                || failure instanceof LockLostException
                || hold.hasCommitted()
                || !isOfDatabase(failure)) {
            return failure;
        }
        try {
            hold.requireHeld();
            return failure;
        } catch (LockLostException lost) {
            lost.addSuppressed(failure);
            return lost;
        }
    }

    private static boolean isOfDatabase(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(SQLException.class::isInstance);
    }

    @SuppressWarnings("try") // the resource is there to be closed
    private Object runAsync(Hold hold, LockedCall call, MethodInvocation invocation)
            throws Throwable {
        CompletableFuture<Void> work = new CompletableFuture<>();
        hold.continuesWith(work);
        // A forced release waits for the future too, but has no thread to interrupt.
        InterruptibleWork pending = hold.beginWork();
        pending.finish();
        work.thenRun(pending::close);
        try {
            Object returned = enter(hold, call, invocation, invocation::proceed);
            CompletionStage<?> task =
                    (CompletionStage<?>)
                            Objects.requireNonNull(
                                    returned, "the method returned null instead of a future");
            NestedAsyncCalls.requireIndependent(task, hold);
            return releaseAfter(task, hold, work, call.hasCommittedGuarded(hold));
        } catch (Throwable thrown) {
            // Throwable: whatever ends the method, the lock has to be released.
            work.complete(null);
            try (Scope end = hold::release) {
                throw thrown;
            }
        }
    }

    private static CompletableFuture<Object> releaseAfter(
            CompletionStage<?> task,
            Hold hold,
            CompletableFuture<Void> work,
            boolean isLossHarmless) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        task.whenComplete(
                (value, failure) -> {
                    CompletableFuture<Void> release = hold.releaseAsync();
                    work.complete(null);
                    release.whenComplete(
                            (released, lost) -> {
                                if (failure != null) {
                                    result.completeExceptionally(failure);
                                } else if (lost != null && !isLossHarmless) {
                                    result.completeExceptionally(lost);
                                } else {
                                    if (lost != null) {
                                        logHarmless(lost);
                                    }
                                    result.complete(value);
                                }
                            });
                });
        return result;
    }
}
