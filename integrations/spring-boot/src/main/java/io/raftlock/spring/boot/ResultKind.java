package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;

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
    FUTURE;

    /** Types whose work may never run or never end. By name, because Spring MVC is optional. */
    private static final Set<String> DEFERRED =
            Set.of(
                    Callable.class.getName(),
                    "org.springframework.web.context.request.async.DeferredResult",
                    "org.springframework.web.context.request.async.WebAsyncTask",
                    "org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody");

    private static final Set<String> HTTP_ENTITY = Set.of("org.springframework.http.HttpEntity");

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
        Class<?> body =
                isAnyOf(HTTP_ENTITY, type)
                        ? ResolvableType.forMethodReturnType(method).getGeneric(0).toClass()
                        : type;
        if (isDeferred(body) || KotlinDetector.isSuspendingFunction(method)) {
            throw new InvalidLockedException(
                    method,
                    "would release the lock too early, because the work continues after the method has returned",
                    "Move @Locked to a method of another bean that does the work, return a"
                            + " CompletableFuture, or acquire the lock with"
                            + " DistributedLock.runAsync.");
        }
        return VALUE;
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
