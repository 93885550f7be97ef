package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The methods with {@link Locked}. Each is parsed when its bean is made, so that mistakes are found
 * when the program starts.
 */
final class LockedMethods extends StaticMethodMatcherPointcut {
    private final Map<MethodClassKey, LockedMethod> parsed = new ConcurrentHashMap<>();
    private final ConfigurableBeanFactory beanFactory;
    private final LockedProperties properties;
    private final StartupErrors errors;

    LockedMethods(ConfigurableBeanFactory beanFactory, Environment environment) {
        this.properties = LockedProperties.of(environment);
        this.errors = new StartupErrors(environment);
        this.beanFactory = beanFactory;
        setClassFilter(this::hasLockedMethods);
    }

    /** Parses all methods of a class, because Spring looks no further than the first match. */
    private boolean hasLockedMethods(Class<?> targetClass) {
        if (!AnnotationUtils.isCandidateClass(targetClass, Locked.class)) {
            return false;
        }
        Set<Class<?>> types = new LinkedHashSet<>();
        types.add(ClassUtils.getUserClass(targetClass));
        types.addAll(ClassUtils.getAllInterfacesForClassAsSet(targetClass));
        boolean found = false;
        for (Class<?> type : types) {
            for (Method method : ReflectionUtils.getAllDeclaredMethods(type)) {
                found |= matches(method, targetClass);
            }
        }
        return found;
    }

    @Override
    public boolean matches(Method method, Class<?> targetClass) {
        return find(method, targetClass) != null;
    }

    /** Returns null if the method has no such annotation. */
    @Nullable LockedMethod find(Method method, Class<?> targetClass) {
        MethodClassKey key = new MethodClassKey(method, targetClass);
        LockedMethod known = parsed.get(key);
        if (known != null) {
            return known;
        }
        Method specific = AopUtils.getMostSpecificMethod(method, targetClass);
        MergedAnnotation<Locked> locked =
                MergedAnnotations.from(specific, SearchStrategy.TYPE_HIERARCHY).get(Locked.class);
        // The annotation names the parameters of the method that it stands on.
        if (!(locked.getSource() instanceof Method annotated)) {
            return null;
        }
        // The methods of a JDK proxy, such as a repository, are final, but its interfaces are
        // proxied.
        if (!Proxy.isProxyClass(specific.getDeclaringClass())) {
            requireProxied(specific, targetClass);
        }
        LockedMethod found =
                LockedMethod.parse(
                        annotated,
                        GenericTypeResolver.resolveReturnType(specific, targetClass),
                        locked.synthesize(),
                        beanFactory,
                        properties,
                        errors);
        parsed.put(key, found);
        if (found.maxWait() == null && beanFactory.containsBean(UnboundedWaitWarning.BEAN_NAME)) {
            beanFactory
                    .getBean(UnboundedWaitWarning.BEAN_NAME, UnboundedWaitWarning.class)
                    .report(specific);
        }
        return found;
    }

    private static void requireProxied(Method method, Class<?> targetClass) {
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers)
                || Modifier.isStatic(modifiers)
                || Modifier.isFinal(modifiers)) {
            throw new InvalidLockedException(
                    method,
                    "has no effect, because Spring cannot intercept a method that is private, static or final",
                    "Change the method, or acquire the lock with DistributedLock.run.");
        }
        if (!Modifier.isPublic(modifiers)
                && !Modifier.isProtected(modifiers)
                && !method.getDeclaringClass()
                        .getPackageName()
                        .equals(targetClass.getPackageName())) {
            throw new InvalidLockedException(
                    method,
                    "has no effect, because Spring cannot intercept a package-private method that is inherited from another package",
                    "Make the method protected or public.");
        }
    }
}
