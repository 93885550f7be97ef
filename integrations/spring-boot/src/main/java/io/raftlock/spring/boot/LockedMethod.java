package io.raftlock.spring.boot;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.RaftLockClient;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import java.lang.reflect.Method;
import java.time.Duration;

/**
 * A method with {@link Locked}, and what that says.
 *
 * @param maxWait null for no limit
 */
record LockedMethod(
        LockNameTemplate lockName,
        @Nullable Duration maxWait,
        AcquireOptions options,
        boolean skipIfTaken,
        ResultKind result) {

    /**
     * Parses the annotation.
     *
     * @param method on which it stands
     * @param result type that the method of the bean returns
     * @throws InvalidLockedException if it cannot work
     */
    static LockedMethod parse(
            Method method,
            Class<?> result,
            Locked locked,
            ConfigurableBeanFactory beanFactory,
            LockedProperties properties) {
        ResultKind kind = ResultKind.of(method, result);
        if (locked.skipIfTaken() && !kind.canBeEmpty() && result != void.class) {
            throw new InvalidLockedException(
                    method,
                    "has skipIfTaken, but the method has a result, which would be missing",
                    "Let the method return void, or catch LockNotAcquiredException instead.");
        }
        Duration maxWait = duration(method, "maxWait", locked.maxWait(), beanFactory);
        if (maxWait == null) {
            maxWait = locked.skipIfTaken() ? Duration.ZERO : properties.maxWait();
        }
        return new LockedMethod(
                LockNameTemplate.parse(method, locked.name(), beanFactory),
                maxWait,
                options(method, locked, beanFactory),
                locked.skipIfTaken(),
                kind);
    }

    /** Returns the lock that a call with these arguments needs. */
    LockRequest request(RaftLockClient client, Object target, @Nullable Object[] arguments) {
        return new LockRequest(this, client.lock(lockName.resolve(target, arguments)));
    }

    private static AcquireOptions options(
            Method method, Locked locked, ConfigurableBeanFactory beanFactory) {
        AcquireOptions options =
                AcquireOptions.defaults().metadata(ClassUtils.getQualifiedMethodName(method));
        Duration maxHold = duration(method, "maxHold", locked.maxHold(), beanFactory);
        Duration minHold = duration(method, "minHold", locked.minHold(), beanFactory);
        try {
            options = maxHold == null ? options : options.maxHold(maxHold);
            return minHold == null ? options : options.minHold(minHold);
        } catch (IllegalArgumentException refused) {
            throw new InvalidLockedException(
                    method, "has a wrong time: " + refused.getMessage(), "Correct the time.");
        }
    }

    private static @Nullable Duration duration(
            Method method, String what, String text, ConfigurableBeanFactory beanFactory) {
        String resolved = beanFactory.resolveEmbeddedValue(text);
        if (!StringUtils.hasText(resolved)) {
            return null;
        }
        try {
            return DurationStyle.detectAndParse(resolved);
        } catch (IllegalArgumentException wrong) {
            throw new InvalidLockedException(
                    method,
                    "has the %s \"%s\", which is not a time".formatted(what, resolved),
                    "Write it like 500ms, 30s or 5m.");
        }
    }
}
