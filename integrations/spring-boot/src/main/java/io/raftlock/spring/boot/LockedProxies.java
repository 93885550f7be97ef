package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.Pointcuts;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;

import java.lang.reflect.Method;
import java.util.Objects;
import java.util.stream.Stream;

/** Looks into the proxies around a bean, which may be nested. */
final class LockedProxies {
    private LockedProxies() {}

    /** Whether one of the proxies intercepts methods with {@link Locked}. */
    static boolean interceptsLocked(@Nullable Object bean) {
        return advisors(bean).anyMatch(advisor -> advisor.getPointcut() instanceof LockedMethods);
    }

    /** Whether one of the proxies passes calls of the method to another thread. */
    static boolean runsAsynchronously(Object bean, Method method) {
        Class<?> beanClass = AopProxyUtils.ultimateTargetClass(bean);
        return advisors(bean)
                .filter(AsyncAnnotationAdvisor.class::isInstance)
                .anyMatch(async -> Pointcuts.matches(async.getPointcut(), method, beanClass));
    }

    private static Stream<PointcutAdvisor> advisors(@Nullable Object bean) {
        return layers(bean)
                .filter(Advised.class::isInstance)
                .flatMap(proxy -> Stream.of(((Advised) proxy).getAdvisors()))
                .filter(PointcutAdvisor.class::isInstance)
                .map(PointcutAdvisor.class::cast);
    }

    /** Whether calls on the proxy end at the target. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    static boolean leadsTo(Object proxy, Object target) {
        return layers(proxy).anyMatch(layer -> layer == target);
    }

    private static Stream<Object> layers(@Nullable Object bean) {
        return Stream.iterate(bean, Objects::nonNull, AopProxyUtils::getSingletonTarget);
    }
}
