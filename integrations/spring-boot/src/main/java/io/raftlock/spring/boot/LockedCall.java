package io.raftlock.spring.boot;

import io.raftlock.client.InterruptibleWork;

import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

import java.util.ArrayList;
import java.util.List;

/**
 * One call of a {@link Locked} method, on its thread. {@link LockedInterceptor} acquires the lock
 * outside the method's transaction; this does what has to happen inside it, around the body.
 */
final class LockedCall {
    private static final String ATTRIBUTE = LockedCall.class.getName();
    static final boolean HAS_JDBC = LockedInterceptor.isPresent(TransactionConnections.HOLDER);

    /** The innermost call whose body is running. */
    private static final ThreadLocal<@Nullable LockedCall> RUNNING = new ThreadLocal<>();

    private final ResultKind result;
    private final @Nullable PersistenceContexts contexts;
    private final @Nullable LockedCall outer = RUNNING.get();
    private final @Nullable OpenTransaction callersTransaction = activeTransaction();
    private @Nullable OpenTransaction ownTransaction;
    private final Thread thread = Thread.currentThread();

    /** Open from the start of the body until its transaction has ended. */
    private @Nullable InterruptibleWork work;

    /**
     * Begins a call, before it waits for its lock.
     *
     * @param contexts null if no entity can be older than the lock
     */
    LockedCall(
            MethodInvocation invocation,
            ResultKind result,
            @Nullable PersistenceContexts contexts) {
        this.result = result;
        this.contexts = contexts;
        ((ProxyMethodInvocation) invocation).setUserAttribute(ATTRIBUTE, this);
    }

    /** The innermost advice of every locked method. */
    static @Nullable Object aroundBody(MethodInvocation invocation) throws Throwable {
        return ((ProxyMethodInvocation) invocation).getUserAttribute(ATTRIBUTE)
                        instanceof LockedCall call
                ? call.runBody(invocation)
                : invocation.proceed();
    }

    /** Returns the persistence contexts of the bodies that are running on this thread. */
    static List<PersistenceContexts> runningContexts() {
        List<PersistenceContexts> all = new ArrayList<>();
        for (LockedCall call = RUNNING.get(); call != null; call = call.outer) {
            if (call.contexts != null) {
                all.add(call.contexts);
            }
        }
        return all;
    }

    /** Reads again what was read before a fence: an earlier holder may have committed meanwhile. */
    static void fenceRaised() {
        for (LockedCall call = RUNNING.get(); call != null; call = call.outer) {
            if (call.contexts != null) {
                call.contexts.refresh();
                return;
            }
        }
    }

    private static @Nullable OpenTransaction activeTransaction() {
        return LockedInterceptor.HAS_TRANSACTIONS ? OpenTransaction.active() : null;
    }

    /** Returns whether a guarded transaction was all of the method's work, and has committed. */
    boolean hasCommittedGuarded(Hold hold) {
        return ownTransaction != null && ownTransaction.hasCommittedGuarded(hold);
    }

    @SuppressWarnings({"try", "ReferenceEquality"}) // the resources are there to be closed
    private @Nullable Object runBody(MethodInvocation invocation) throws Throwable {
        OpenTransaction transaction = activeTransaction();
        ownTransaction = transaction == callersTransaction ? null : transaction;
        if (transaction != null && HAS_JDBC && Hold.shortestTimeLimit() != null) {
            TransactionConnections.limit(transaction);
        }
        MyBatisSessions.clearCaches();
        RUNNING.set(this);
        try (LockedInterceptor.Scope leave = this::leave;
                LockedInterceptor.Scope entities =
                        contexts == null ? () -> {} : contexts.enter(ownTransaction != null)) {
            Object returned = proceedInterruptibly(invocation, transaction);
            if (result == ResultKind.ANY) {
                ResultKind.requireFinished(invocation.getMethod(), returned);
            }
            if (!ResultKind.hasFinished(returned)) {
                // The transaction is not all of the work.
                ownTransaction = null;
            }
            return returned;
        }
    }

    private @Nullable Object proceedInterruptibly(
            MethodInvocation invocation, @Nullable OpenTransaction transaction) throws Throwable {
        // Other advice may repeat the body, or move it to a thread that does not hold the lock.
        if (thread != Thread.currentThread()) {
            return invocation.proceed();
        }
        endWork();
        InterruptibleWork body = Hold.innermost().beginWork();
        work = body;
        try {
            return invocation.proceed();
        } catch (Throwable failure) {
            if (transaction != null) {
                transaction.methodFailed(failure);
            }
            throw failure;
        } finally {
            body.finish();
        }
    }

    /** Lets a lock that an operator has taken pass on. */
    void endWork() {
        if (work != null) {
            work.close();
            work = null;
        }
    }

    /** Keeps the rest of a request from using a connection that was aborted. */
    void dropConnections() {
        if (contexts != null) {
            contexts.releaseIdleConnections();
        }
    }

    private void leave() {
        if (outer == null) {
            RUNNING.remove();
        } else {
            RUNNING.set(outer);
        }
    }
}
