package io.raftlock.spring.boot;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The singletons that a context has now, and their dependencies. Creates no bean. */
final class BeanGraph {
    private final ConfigurableListableBeanFactory beanFactory;
    private final Map<String, Object> singletons = new LinkedHashMap<>();

    BeanGraph(ConfigurableListableBeanFactory beanFactory) {
        this.beanFactory = beanFactory;
        for (String name : beanFactory.getSingletonNames()) {
            Object bean = beanFactory.getSingleton(name);
            if (bean != null) {
                singletons.put(name, bean);
            }
        }
    }

    Map<String, Object> singletons() {
        return Collections.unmodifiableMap(singletons);
    }

    /** Returns the singletons with a matching type. For a factory, its product counts. */
    List<String> namesOf(Predicate<Class<?>> matches) {
        return singletons.keySet().stream().filter(name -> matches.test(typeOf(name))).toList();
    }

    private Class<?> typeOf(String name) {
        Object bean = singletons.get(name);
        Class<?> type =
                bean instanceof FactoryBean<?>
                        ? beanFactory.getType(name, /* allowFactoryBeanInit= */ false)
                        : bean == null ? null : bean.getClass();
        return type == null ? Object.class : type;
    }

    Stream<String> dependentsOf(String name) {
        return Stream.of(beanFactory.getDependentBeans(name));
    }

    /** Returns these beans and all that they use, directly or not. */
    Set<String> withDependencies(Collection<String> names) {
        return reachable(names, beanFactory::getDependenciesForBean);
    }

    /** Returns these beans and all that use them, directly or not. */
    Set<String> withDependents(Collection<String> names) {
        return reachable(names, beanFactory::getDependentBeans);
    }

    private static Set<String> reachable(Collection<String> from, Function<String, String[]> next) {
        Deque<String> pending = new ArrayDeque<>(from);
        Set<String> found = new HashSet<>();
        while (!pending.isEmpty()) {
            String name = pending.remove();
            if (found.add(name)) {
                Collections.addAll(pending, next.apply(name));
            }
        }
        return found;
    }

    /** Returns the names of the methods that Spring calls when it destroys a singleton. */
    List<String> destroyMethodsOf(String name) {
        Object bean = singletons.get(name);
        if (bean == null || !beanFactory.containsBeanDefinition(name)) {
            return List.of();
        }
        return ContainerCallback.destroyMethodsOf(
                        AopProxyUtils.ultimateTargetClass(bean),
                        beanFactory.getMergedBeanDefinition(name))
                .map(Method::getName)
                .toList();
    }
}
