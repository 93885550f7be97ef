package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;

import java.util.Objects;
import java.util.stream.Stream;

/** Looks into the proxies around a bean, which may be nested. */
final class LockedProxies {
    private LockedProxies() {}

    /** Whether one of the proxies intercepts methods with {@link Locked}. */
    static boolean interceptsLocked(@Nullable Object bean) {
        return layers(bean)
                .filter(Advised.class::isInstance)
                .flatMap(proxy -> Stream.of(((Advised) proxy).getAdvisors()))
                .anyMatch(
                        advisor ->
                                advisor instanceof PointcutAdvisor pointcutAdvisor
                                        && pointcutAdvisor.getPointcut() instanceof LockedMethods);
    }

    /** Whether calls on the proxy end at the target. */
    static boolean leadsTo(Object proxy, Object target) {
        return layers(proxy).anyMatch(layer -> layer == target);
    }

    private static Stream<Object> layers(@Nullable Object bean) {
        return Stream.iterate(bean, Objects::nonNull, AopProxyUtils::getSingletonTarget);
    }
}
