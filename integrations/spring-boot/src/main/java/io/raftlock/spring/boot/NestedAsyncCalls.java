package io.raftlock.spring.boot;

import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Watches calls of {@code @Async} methods whose caller holds their lock. It runs on the caller's
 * thread. Such a call may queue behind its caller, but the caller must not wait for it.
 */
final class NestedAsyncCalls implements MethodInterceptor {
    private static final String CALL = NestedAsyncCalls.class.getName();

    private final LockedInterceptor locks;

    NestedAsyncCalls(LockedInterceptor locks) {
        this.locks = locks;
    }

    @Override
    public @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
        LockedMethod method = locks.methodOf(invocation);
        if (method.result() != ResultKind.FUTURE
                || method.skipIfTaken()
                || (Hold.running().isEmpty() && Hold.retained().isEmpty())) {
            return invocation.proceed();
        }
        LockRequest request = locks.requestOf(invocation);
        if (!Hold.isBlockedByThisThread(request)) {
            return invocation.proceed();
        }
        Call call = new Call(request, new AtomicBoolean());
        ((ProxyMethodInvocation) invocation).setUserAttribute(CALL, call);
        CompletableFuture<?> task =
                (CompletableFuture<?>) Objects.requireNonNull(invocation.proceed());
        Result<Object> result = new Result<>(call);
        task.whenComplete(
                (value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
        Hold caller = Hold.blocking(request, Hold.running());
        if (caller != null) {
            caller.queuedBehind().add(result);
        }
        return result;
    }

    /** Keeps a call whose caller was told of a deadlock from running once the lock is free. */
    static void requireNotRefused(MethodInvocation invocation) {
        if (invocation instanceof ProxyMethodInvocation proxied
                && proxied.getUserAttribute(CALL) instanceof Call call
                && call.isRefused().get()) {
            throw Reentrancy.deadlock(call.request());
        }
    }

    /**
     * Throws if the future that keeps a hold seems to depend on a call that waits for that hold. A
     * future does not tell what it depends on, so any dependent of that call counts.
     */
    static void requireIndependent(CompletionStage<?> task, Hold hold) {
        if (task instanceof CompletableFuture<?> future && future.isDone()) {
            return;
        }
        List<Result<?>> queued = hold.queuedBehind();
        if (queued.contains(task) || queued.stream().anyMatch(r -> r.getNumberOfDependents() > 0)) {
            queued.forEach(each -> each.call.isRefused().set(true));
            throw Reentrancy.deadlock(queued.get(0).call.request());
        }
    }

    private record Call(LockRequest request, AtomicBoolean isRefused) {}

    /** A future that throws instead of blocking a thread that holds the lock it waits for. */
    static final class Result<T> extends CompletableFuture<T> {
        private final Call call;

        private Result(Call call) {
            this.call = call;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Result<>(call);
        }

        @Override
        public T join() {
            requireNotBlocked();
            return super.join();
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            requireNotBlocked();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit)
                throws InterruptedException, ExecutionException, TimeoutException {
            requireNotBlocked();
            return super.get(timeout, unit);
        }

        private void requireNotBlocked() {
            if (!isDone() && Hold.isBlockedByThisThread(call.request())) {
                call.isRefused().set(true);
                throw Reentrancy.deadlock(call.request());
            }
        }
    }
}
