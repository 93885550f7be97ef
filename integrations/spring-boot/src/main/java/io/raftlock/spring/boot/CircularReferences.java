package io.raftlock.spring.boot;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shows post-processors the proxy of a locked bean that is part of a circular reference. Spring
 * creates that proxy early, and then passes them the bean itself, so that schedulers and listener
 * containers would bypass the lock. {@link First} swaps the proxy in, and {@link Last} swaps the
 * bean back, as Spring expects. For use by any thread.
 */
final class CircularReferences {
    /** The listener annotations of JMS, Kafka, RabbitMQ and others have the second one. */
    private static final List<String> TRIGGERS =
            List.of(
                    "org.springframework.scheduling.annotation.Scheduled",
                    "org.springframework.messaging.handler.annotation.MessageMapping");

    // Both have entries only while their bean is being created.
    private final Map<String, Object> earlyProxies = new ConcurrentHashMap<>();
    private final Map<String, Object> swappedBeans = new ConcurrentHashMap<>();

    /** Runs directly after the post-processor that creates proxies. */
    record First(CircularReferences references, StartupErrors errors)
            implements BeanPostProcessor, Ordered {

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE + 1;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            Object proxy = references.earlyProxies.get(name);
            if (proxy == null || !LockedProxies.leadsTo(proxy, bean)) {
                return bean;
            }
            Set<Method> triggered =
                    MethodIntrospector.selectMethods(
                            bean.getClass(), (MethodFilter) CircularReferences::isTriggered);
            // With the proxy, Spring would refuse to start or call this method on an empty object.
            Optional<Method> obstacle =
                    triggered.stream().filter(method -> !isInvocable(method, proxy)).findFirst();
            if (obstacle.isPresent()) {
                triggered.stream()
                        .filter(method -> AnnotatedElementUtils.hasAnnotation(method, Locked.class))
                        .forEach(method -> report(method, name, obstacle.get()));
                return bean;
            }
            references.swappedBeans.put(name, bean);
            return proxy;
        }

        private void report(Method method, String name, Method obstacle) {
            errors.runsUnlocked(
                    method,
                    "the bean \"%s\" is part of a circular reference, and its proxy cannot call %s"
                            .formatted(name, ClassUtils.getQualifiedMethodName(obstacle)),
                    "Make %s public and not final, and keep spring.aop.proxy-target-class=true."
                            .formatted(obstacle.getName()));
        }
    }

    /**
     * Runs after those that register jobs and listeners. Spring moves them to the end, because they
     * are {@link MergedBeanDefinitionPostProcessor}s, and so this must be one too.
     */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    record Last(CircularReferences references)
            implements SmartInstantiationAwareBeanPostProcessor, MergedBeanDefinitionPostProcessor {

        @Override
        public void postProcessMergedBeanDefinition(
                RootBeanDefinition definition, Class<?> type, String name) {}

        @Override
        public Object getEarlyBeanReference(Object reference, String name) {
            if (LockedProxies.interceptsLocked(reference)) {
                references.earlyProxies.put(name, reference);
            }
            return reference;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            Object proxy = references.earlyProxies.remove(name);
            Object original = references.swappedBeans.remove(name);
            return original != null && bean == proxy ? original : bean;
        }
    }

    private static boolean isTriggered(Method method) {
        MergedAnnotations annotations =
                MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return TRIGGERS.stream().anyMatch(annotations::isPresent);
    }

    private static boolean isInvocable(Method method, Object proxy) {
        try {
            int modifiers = AopUtils.selectInvocableMethod(method, proxy.getClass()).getModifiers();
            return !Modifier.isFinal(modifiers) || Modifier.isStatic(modifiers);
        } catch (IllegalStateException notOnProxy) {
            return false;
        }
    }
}
