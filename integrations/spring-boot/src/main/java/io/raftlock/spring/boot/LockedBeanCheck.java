package io.raftlock.spring.boot;

import org.springframework.aop.aspectj.autoproxy.AspectJAwareAdvisorAutoProxyCreator;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils.MethodFilter;

import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports the methods with {@link Locked} that would be called without their lock: container
 * callbacks, all methods of a bean that has no proxy, and {@link CallsOnThis}. For use by any
 * thread.
 */
final class LockedBeanCheck
        implements InstantiationAwareBeanPostProcessor, SmartInitializingSingleton, Ordered {
    static final String BEAN_NAME = "raftLockLockedBeanCheck";

    private final Map<Class<?>, List<Method>> lockedMethods = new ConcurrentHashMap<>();
    private final Map<Class<?>, CallsOnThis> callsOnThis = new ConcurrentHashMap<>();
    private final ConfigurableListableBeanFactory beanFactory;
    private final StartupErrors errors;

    LockedBeanCheck(ConfigurableListableBeanFactory beanFactory, StartupErrors errors) {
        this.beanFactory = beanFactory;
        this.errors = errors;
    }

    /** Is registered together with the post-processor that creates the proxies. */
    @Override
    public int getOrder() {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    /** Runs before any of the bean's callbacks. */
    @Override
    public boolean postProcessAfterInstantiation(Object bean, String name) {
        checkBareCalls(name, bean.getClass());
        return true;
    }

    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beanFactory.getSingletonNames()) {
            Object bean = beanFactory.getSingleton(name);
            if (bean != null) {
                checkProxy(name, bean);
            }
            if (bean instanceof FactoryBean<?> factory && factory.isSingleton()) {
                Class<?> product = beanFactory.getType(name, /* allowFactoryBeanInit= */ false);
                if (product != null && !lockedMethodsOf(product).isEmpty()) {
                    Object made = beanFactory.getBean(name);
                    checkProxy(name, made);
                    checkCallsOnThis(AopProxyUtils.ultimateTargetClass(made));
                }
            }
        }
        checkBeansNotYetCreated();
        checkBootVersion();
    }

    private void checkBeansNotYetCreated() {
        for (String name : beanFactory.getBeanDefinitionNames()) {
            if (!beanFactory.containsSingleton(name)
                    && !beanFactory.getMergedBeanDefinition(name).isAbstract()) {
                Class<?> type =
                        beanFactory.getMergedBeanDefinition(name).getResolvableType().resolve();
                if (type != null) {
                    checkBareCalls(name, type);
                    if (!canCreateProxies()) {
                        reportMissingProxy(name, lockedMethodsOf(type));
                    }
                }
            }
        }
    }

    /** Without the auto-configuration, a context may still apply the advice of its parent. */
    private boolean canCreateProxies() {
        return beanFactory.containsLocalBean(BEAN_NAME)
                || (beanFactory.containsBean(BEAN_NAME)
                        && beanFactory.getBeanNamesForType(
                                                AspectJAwareAdvisorAutoProxyCreator.class,
                                                /* includeNonSingletons= */ false,
                                                /* allowEagerInit= */ false)
                                        .length
                                > 0);
    }

    /**
     * Checks a context without the auto-configuration, once it has started. A bean whose class its
     * definition does not reveal is checked when it is created.
     */
    void checkUnconfiguredContext() {
        afterSingletonsInstantiated();
        beanFactory.addBeanPostProcessor(
                new BeanPostProcessor() {
                    @Override
                    public Object postProcessAfterInitialization(Object bean, String name) {
                        checkProxy(name, bean);
                        return bean;
                    }
                });
    }

    private void checkBareCalls(String name, Class<?> beanClass) {
        for (Method method : lockedMethodsOf(beanClass)) {
            ContainerCallback.of(method, beanClass, definitionOf(name))
                    .ifPresent(callback -> callback.report(method, errors));
        }
        checkCallsOnThis(beanClass);
    }

    private void checkCallsOnThis(Class<?> beanClass) {
        if (!lockedMethodsOf(beanClass).isEmpty()) {
            callsOnThis.computeIfAbsent(beanClass, CallsOnThis::in).report(errors);
        }
    }

    private AbstractBeanDefinition definitionOf(String name) {
        if (beanFactory.containsBeanDefinition(name)
                && beanFactory.getMergedBeanDefinition(name)
                        instanceof AbstractBeanDefinition definition) {
            return definition;
        }
        // The bean comes from createBean, as a Quartz job does.
        RootBeanDefinition unnamed = new RootBeanDefinition();
        unnamed.setScope(RootBeanDefinition.SCOPE_PROTOTYPE);
        return unnamed;
    }

    private void checkProxy(String name, Object bean) {
        List<Method> methods = lockedMethodsOf(AopProxyUtils.ultimateTargetClass(bean));
        // A scoped proxy delegates to a bean that has a proxy of its own.
        if (methods.isEmpty()
                || LockedProxies.interceptsLocked(bean)
                || bean instanceof ScopedObject
                || isMock(bean)) {
            return;
        }
        reportMissingProxy(name, methods);
    }

    private void reportMissingProxy(String name, List<Method> methods) {
        MissingProxy cause = whyNoProxy(name);
        methods.forEach(method -> errors.runsUnlocked(method, cause.reason, cause.remedy));
    }

    private record MissingProxy(String reason, String remedy) {}

    private MissingProxy whyNoProxy(String name) {
        if (!beanFactory.containsLocalBean(BEAN_NAME)) {
            return new MissingProxy(
                    "the starter is not configured in the application context of the bean \"%s\""
                            .formatted(name),
                    "Add @ImportAutoConfiguration(RaftLockAutoConfiguration.class) to that context,"
                            + " and do not exclude that class.");
        }
        if (!beanFactory.containsBeanDefinition(name)) {
            return new MissingProxy(
                    "the bean \"%s\" was registered as a finished object, so it has no proxy"
                            .formatted(name),
                    "Declare it with @Bean or registerBean instead of registerSingleton.");
        }
        return new MissingProxy(
                "the bean \"%s\" has no proxy: it is an aspect, an advice, a post-processor or a @TestBean, or was created early for one of these"
                        .formatted(name),
                "Move the method to an ordinary bean, and inject that into such beans with @Lazy or"
                        + " ObjectProvider.");
    }

    /**
     * Spring registers the mocks of a test as finished objects, but they run no real methods. A spy
     * does, so it does not count.
     */
    private static boolean isMock(Object bean) {
        try {
            ClassLoader loader = bean.getClass().getClassLoader();
            Object details =
                    ClassUtils.forName("org.mockito.Mockito", loader)
                            .getMethod("mockingDetails", Object.class)
                            .invoke(null, bean);
            Class<?> type = ClassUtils.forName("org.mockito.MockingDetails", loader);
            return (Boolean) type.getMethod("isMock").invoke(details)
                    && !(Boolean) type.getMethod("isSpy").invoke(details);
        } catch (ReflectiveOperationException noMockito) {
            return false;
        }
    }

    private void checkBootVersion() {
        if (BootVersion.isAtLeast(3, 2)) {
            return;
        }
        lockedMethods.values().stream()
                .flatMap(List::stream)
                .map(ClassUtils::getQualifiedMethodName)
                .min(Comparator.naturalOrder())
                .ifPresent(
                        example ->
                                errors.report(
                                        "On Spring Boot %s, a transaction in a @Locked method such as %s commits even if its lock was lost."
                                                .formatted(BootVersion.current(), example),
                                        "Upgrade to Spring Boot 3.2 or later."));
    }

    private List<Method> lockedMethodsOf(Class<?> type) {
        return lockedMethods.computeIfAbsent(type, LockedBeanCheck::findLockedMethods);
    }

    static List<Method> findLockedMethods(Class<?> type) {
        if (!AnnotationUtils.isCandidateClass(type, Locked.class)) {
            return List.of();
        }
        MethodFilter isLocked = method -> AnnotatedElementUtils.hasAnnotation(method, Locked.class);
        try {
            return List.copyOf(MethodIntrospector.selectMethods(type, isLocked));
        } catch (IllegalStateException | LinkageError missingDependency) {
            // A library's class refers to an optional dependency. Spring could not proxy it either.
            return List.of();
        }
    }
}
