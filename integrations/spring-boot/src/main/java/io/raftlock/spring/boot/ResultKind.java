package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;

/** What a {@link Locked} method returns, which decides when its work has ended. */
enum ResultKind {
    /** The work has ended when the method returns. */
    VALUE,
    /** The work has ended when the returned stream has been read. */
    STREAM,
    /** The work has ended when the returned future completes. */
    FUTURE,
    /** The type is {@code Object} or a type variable, so only the result itself tells. */
    ANY;

    /** Types whose work may never run or never end. By name, because Spring MVC is optional. */
    private static final Set<String> DEFERRED =
            Set.of(
                    Callable.class.getName(),
                    "org.springframework.web.context.request.async.DeferredResult",
                    "org.springframework.web.context.request.async.WebAsyncTask",
                    "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    /** Spring's registry knows these only if their bridge to Reactor is present, or not at all. */
    private static final Set<String> REACTIVE =
            Set.of(
                    "io.reactivex.CompletableSource",
                    "io.reactivex.MaybeSource",
                    "io.reactivex.ObservableSource",
                    "io.reactivex.SingleSource",
                    "io.reactivex.parallel.ParallelFlowable",
                    "io.reactivex.rxjava3.core.CompletableSource",
                    "io.reactivex.rxjava3.core.MaybeSource",
                    "io.reactivex.rxjava3.core.ObservableSource",
                    "io.reactivex.rxjava3.core.SingleSource",
                    "io.reactivex.rxjava3.parallel.ParallelFlowable",
                    "io.smallrye.mutiny.Multi",
                    "io.smallrye.mutiny.Uni",
                    "io.vertx.core.Future",
                    "kotlin.sequences.Sequence",
                    "kotlinx.coroutines.Job",
                    "kotlinx.coroutines.channels.ReceiveChannel",
                    "kotlinx.coroutines.flow.Flow",
                    "org.reactivestreams.Publisher",
                    "rx.Completable",
                    "rx.Observable",
                    "rx.Single",
                    "scala.concurrent.Future");

    /** Beans that are run long after the method that creates them has returned. */
    private static final Set<String> JOBS =
            Set.of(
                    Runnable.class.getName(),
                    "org.springframework.batch.core.job.Job",
                    "org.springframework.batch.core.Job",
                    "org.springframework.batch.core.step.tasklet.Tasklet",
                    "org.springframework.boot.ApplicationRunner",
                    "org.springframework.boot.CommandLineRunner");

    private static final Set<String> HTTP_ENTITY = Set.of("org.springframework.http.HttpEntity");

    private static final ClassValue<Boolean> IS_DEFERRED =
            new ClassValue<>() {
                @Override
                protected Boolean computeValue(Class<?> type) {
                    return isDeferred(type) || isAnyOf(REACTIVE, type);
                }
            };

    /**
     * Classifies a return type.
     *
     * @throws InvalidLockedException if the end of the work cannot be observed
     */
    static ResultKind of(Method method, Class<?> type) {
        if (CompletionStage.class.isAssignableFrom(type)
                && type.isAssignableFrom(CompletableFuture.class)) {
            return FUTURE;
        }
        if (Streams.TYPES.contains(type)) {
            return STREAM;
        }
        if (isDeferred(bodyOf(method, type)) || KotlinDetector.isSuspendingFunction(method)) {
            throw releasesTooEarly(method);
        }
        return type == Object.class ? ANY : VALUE;
    }

    /**
     * Refuses a result of the kind {@link #ANY} whose work has not ended. The thread owns the lock,
     * so nothing could release it later, and waiting for the work might mean waiting for the
     * caller.
     */
    static void requireFinished(Method method, @Nullable Object result) {
        if (result == null
                || result instanceof BaseStream
                || !IS_DEFERRED.get(result.getClass())
                || (result instanceof Future && hasFinished(result))) {
            return;
        }
        if (result instanceof Future<?> future) {
            // Work that has not started must not run without the lock.
            (future instanceof CompletableFuture<?> stage ? stage.toCompletableFuture() : future)
                    .cancel(/* mayInterruptIfRunning= */ false);
        }
        throw new IllegalStateException(
                "@Locked method %s has returned a %s, whose work would continue without the lock: declare the return type as CompletableFuture, or finish the work in the method"
                        .formatted(
                                ClassUtils.getQualifiedMethodName(method),
                                result.getClass().getName()));
    }

    /** Returns whether a result that has been accepted leaves no work to be done. */
    static boolean hasFinished(@Nullable Object result) {
        // A minimal stage, as from completedStage, is a future that does not support isDone.
        return result instanceof CompletableFuture<?> future
                ? future.toCompletableFuture().isDone()
                : result instanceof Future<?> other
                        ? other.isDone()
                        : !(result instanceof CompletionStage || result instanceof BaseStream);
    }

    /** Reports the types with deferred work that {@link #of} accepts. */
    static void reportDeferred(Method method, Class<?> type, StartupErrors errors) {
        Class<?> body =
                CompletionStage.class.isAssignableFrom(type)
                        ? firstTypeArgument(method)
                        : bodyOf(method, type);
        if (isAnyOf(REACTIVE, body)
                || (method.isAnnotationPresent(Bean.class) && isAnyOf(JOBS, type))) {
            errors.invalid(releasesTooEarly(method));
        }
    }

    private static Class<?> bodyOf(Method method, Class<?> type) {
        return isAnyOf(HTTP_ENTITY, type) ? firstTypeArgument(method) : type;
    }

    private static Class<?> firstTypeArgument(Method method) {
        return ResolvableType.forMethodReturnType(method).getGeneric(0).toClass();
    }

    private static InvalidLockedException releasesTooEarly(Method method) {
        return new InvalidLockedException(
                method,
                "would release the lock too early, because the work continues after the method has returned",
                "Move @Locked to a method of another bean that does the work, return a"
                        + " CompletableFuture, or acquire the lock with DistributedLock.runAsync.");
    }

    private static boolean isDeferred(Class<?> type) {
        return Future.class.isAssignableFrom(type)
                || CompletionStage.class.isAssignableFrom(type)
                || BaseStream.class.isAssignableFrom(type)
                || Flow.Publisher.class.isAssignableFrom(type)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(type) != null
                || isAnyOf(DEFERRED, type);
    }

    private static boolean isAnyOf(Set<String> names, @Nullable Class<?> type) {
        return type != null
                && (names.contains(type.getName())
                        || isAnyOf(names, type.getSuperclass())
                        || Arrays.stream(type.getInterfaces()).anyMatch(i -> isAnyOf(names, i)));
    }

    /** Returns whether a call that is skipped can still return a result of this kind. */
    boolean canBeEmpty() {
        return this == FUTURE;
    }
}
