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
import java.util.List;
import java.util.stream.Stream;

/**
 * A method with {@link Locked}, and what that says.
 *
 * @param maxWait null for no limit
 * @param maxHold null for no limit
 */
record LockedMethod(
        List<LockNameTemplate> lockNames,
        LockKind kind,
        @Nullable Duration maxWait,
        @Nullable Duration maxHold,
        AcquireOptions options,
        boolean skipIfTaken,
        ResultKind result,
        boolean hasMinHold) {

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
            LockedProperties properties,
            StartupErrors errors) {
        ResultKind resultKind = ResultKind.of(method, result);
        ResultKind.reportDeferred(method, result, errors);
        if (locked.skipIfTaken() && !resultKind.canBeEmpty() && result != void.class) {
            throw new InvalidLockedException(
                    method,
                    "has skipIfTaken, but the method returns a value, and a skipped call would"
                            + " have none",
                    "Make the method return void, or catch LockNotAcquiredException instead.");
        }
        Duration maxWait = duration(method, "maxWait", locked.maxWait(), beanFactory);
        if (maxWait == null) {
            maxWait = locked.skipIfTaken() ? Duration.ZERO : properties.maxWait();
        }
        List<LockNameTemplate> names = names(method, locked, beanFactory, errors);
        boolean hasMinHold = duration(method, "minHold", locked.minHold(), beanFactory) != null;
        String permits = beanFactory.resolveEmbeddedValue(locked.permits());
        return new LockedMethod(
                names,
                LockKind.parse(method, names.size(), locked.mode(), permits, hasMinHold),
                maxWait,
                duration(method, "maxHold", locked.maxHold(), beanFactory),
                options(method, locked, beanFactory),
                locked.skipIfTaken(),
                resultKind,
                hasMinHold);
    }

    /** Returns the lock that a call with these arguments needs. */
    LockRequest request(RaftLockClient client, Object target, @Nullable Object[] arguments) {
        return new LockRequest(
                this,
                client,
                lockNames.stream().map(name -> name.resolve(target, arguments)).toList());
    }

    private static List<LockNameTemplate> names(
            Method method,
            Locked locked,
            ConfigurableBeanFactory beanFactory,
            StartupErrors errors) {
        if (locked.names().length == 0) {
            return List.of(LockNameTemplate.parse(method, locked.name(), beanFactory, errors));
        }
        if (!locked.name().isEmpty()) {
            throw new InvalidLockedException(
                    method, "has both name and names", "List all locks in names.");
        }
        return Stream.of(locked.names())
                .map(name -> LockNameTemplate.parse(method, name, beanFactory, errors))
                .toList();
    }

    private static AcquireOptions options(
            Method method, Locked locked, ConfigurableBeanFactory beanFactory) {
        AcquireOptions options =
                AcquireOptions.defaults()
                        .failIfUnavailable()
                        .metadata(ClassUtils.getQualifiedMethodName(method));
        Duration maxHold = duration(method, "maxHold", locked.maxHold(), beanFactory);
        Duration minHold = duration(method, "minHold", locked.minHold(), beanFactory);
        try {
            options = maxHold == null ? options : options.maxHold(maxHold);
            return minHold == null ? options : options.minHold(minHold);
        } catch (IllegalArgumentException refused) {
            throw new InvalidLockedException(
                    method,
                    "has an invalid duration: " + refused.getMessage(),
                    "Correct the duration.");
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
                    "has the %s \"%s\", which is not a duration".formatted(what, resolved),
                    "Use a value such as 500ms, 30s or 5m.");
        }
    }
}
