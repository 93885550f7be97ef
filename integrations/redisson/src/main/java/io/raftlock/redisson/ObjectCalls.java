package io.raftlock.redisson;

import org.jspecify.annotations.Nullable;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Passes calls on to Redisson's client or an object such as a map, and replaces their locks. */
record ObjectCalls(Object target, LockFactory locks) implements InvocationHandler {
    private static final Pattern LOCK_TYPE =
            Pattern.compile("org\\.redisson\\.api\\.R\\w*Lock(Reactive|Rx)?");

    private enum Kind {
        LOCK,
        SOURCE_OF_LOCKS,
        OTHER
    }

    private static final ClassValue<Kind> KINDS =
            new ClassValue<>() {
                @Override
                protected Kind computeValue(Class<?> type) {
                    if (isLock(type)) {
                        return Kind.LOCK;
                    }
                    boolean isSource =
                            type.isInterface()
                                    && type.getName().startsWith("org.redisson.")
                                    && Stream.of(type.getMethods())
                                            .map(Method::getReturnType)
                                            .anyMatch(ObjectCalls::isLock);
                    return isSource ? Kind.SOURCE_OF_LOCKS : Kind.OTHER;
                }
            };

    private static boolean isLock(Class<?> type) {
        return LOCK_TYPE.matcher(type.getName()).matches();
    }

    static Object wrap(Object target, LockFactory locks) {
        Set<Class<?>> interfaces = new LinkedHashSet<>();
        for (Class<?> type = target.getClass(); type != null; type = type.getSuperclass()) {
            interfaces.addAll(List.of(type.getInterfaces()));
        }
        return Proxy.newProxyInstance(
                target.getClass().getClassLoader(),
                interfaces.toArray(Class<?>[]::new),
                new ObjectCalls(target, locks));
    }

    /** Returns the handler of a wrapper, or null for any other object. */
    static @Nullable ObjectCalls of(@Nullable Object object) {
        return object instanceof Proxy
                        && Proxy.getInvocationHandler(object) instanceof ObjectCalls calls
                ? calls
                : null;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] given)
            throws Throwable {
        @Nullable Object[] arguments = given == null ? new Object[0] : given;
        if (arguments.length == 1 && arguments[0] instanceof RLock[] members) {
            return locks.multiLock((RedissonClient) target, members);
        }
        Kind kind = KINDS.get(method.getReturnType());
        if (kind == Kind.LOCK) {
            locks.requireSupported(method);
        } else if (target instanceof RedissonClient && method.getName().startsWith("shutdown")) {
            locks.session().close();
        }
        Object result = forward(method, arguments);
        if (result == null || kind == Kind.OTHER) {
            return result;
        }
        return kind == Kind.LOCK
                ? locks.replace(result, method.getReturnType())
                : wrap(result, locks);
    }

    private @Nullable Object forward(Method method, @Nullable Object[] arguments) throws Throwable {
        for (int at = 0; at < arguments.length; at++) {
            ObjectCalls wrapped = of(arguments[at]);
            if (wrapped != null) {
                arguments[at] = wrapped.target;
            }
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }
}
