package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.scheduling.concurrent.ExecutorConfigurationSupport;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Field;
import java.util.Optional;

/**
 * The private fields of Spring that the shutdown reads, because they have no getters. If a later
 * version lacks one, the shutdown does not wait for what that field would have shown.
 */
enum SpringField {
    DISPOSABLE_BEANS(DefaultSingletonBeanRegistry.class, "disposableBeans"),
    POOL(ExecutorConfigurationSupport.class, "executor"),
    POOL_TERMINATION_MILLIS(ExecutorConfigurationSupport.class, "awaitTerminationMillis"),
    THREADS(SimpleAsyncTaskExecutor.class, "activeThreads"),
    THREADS_TERMINATION_MILLIS(SimpleAsyncTaskExecutor.class, "taskTerminationTimeout");

    private final Class<?> owner;
    private final String fieldName;

    SpringField(Class<?> owner, String fieldName) {
        this.owner = owner;
        this.fieldName = fieldName;
    }

    Optional<Field> find() {
        return Optional.ofNullable(ReflectionUtils.findField(owner, fieldName))
                .filter(Field::trySetAccessible);
    }

    /** Returns null if the object has no such field. */
    @Nullable Object read(Object object) {
        return owner.isInstance(object)
                ? find().map(field -> ReflectionUtils.getField(field, object)).orElse(null)
                : null;
    }
}
