package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.Aware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The kinds of method that Spring calls on a bean itself, even if the bean has a proxy. */
enum ContainerCallback {
    INJECTION(
            "Spring configures a bean before it creates its proxy",
            "Move the work to a method with @EventListener(ApplicationReadyEvent.class)"),
    INITIALIZATION(
            "Spring initializes a bean before it creates its proxy",
            "Move the work to a method with @EventListener(ApplicationReadyEvent.class)"),
    STOP(
            "Spring calls stop(Runnable), which calls this method on the same object",
            "Move the work to a method of another bean"),
    DESTRUCTION(
            "Spring destroys a bean without going through its proxy",
            "Move the work to a method with @EventListener(ContextClosedEvent.class)");

    private static final List<String> INJECTING_ANNOTATIONS =
            List.of(
                    "org.springframework.beans.factory.annotation.Autowired",
                    "org.springframework.beans.factory.annotation.Value",
                    "jakarta.annotation.Resource",
                    "jakarta.inject.Inject",
                    "javax.annotation.Resource",
                    "javax.inject.Inject");

    private final String reason;
    private final String remedy;

    ContainerCallback(String reason, String remedy) {
        this.reason = reason;
        this.remedy = remedy;
    }

    void report(Method method, StartupErrors errors) {
        errors.runsUnlocked(
                method, reason, remedy + ", or acquire the lock with client.lock(name).run(...).");
    }

    /** Returns the kind of callback that the method is for a bean of this class and definition. */
    static Optional<ContainerCallback> of(
            Method method, Class<?> beanClass, AbstractBeanDefinition definition) {
        if (isInjection(method, beanClass)) {
            return Optional.of(INJECTION);
        }
        if (hasLifecycleAnnotation(method, "PostConstruct")
                || implementsMethodOf(InitializingBean.class, method, beanClass)
                || isNamed(method, definition.getInitMethodNames())) {
            return Optional.of(INITIALIZATION);
        }
        if (definition.isPrototype()) {
            return Optional.empty();
        }
        if (SmartLifecycle.class.isAssignableFrom(beanClass)
                && isNamed(method, "stop")
                && ClassUtils.getMethod(beanClass, "stop", Runnable.class).getDeclaringClass()
                        == SmartLifecycle.class) {
            return Optional.of(STOP);
        }
        return isDestroyMethod(method, beanClass, definition)
                ? Optional.of(DESTRUCTION)
                : Optional.empty();
    }

    /** Returns the methods that Spring calls when it destroys a singleton. */
    static Stream<Method> destroyMethodsOf(Class<?> beanClass, BeanDefinition definition) {
        return definition instanceof AbstractBeanDefinition full
                ? Stream.of(ReflectionUtils.getAllDeclaredMethods(beanClass))
                        .filter(method -> isDestroyMethod(method, beanClass, full))
                : Stream.empty();
    }

    private static boolean isDestroyMethod(
            Method method, Class<?> beanClass, AbstractBeanDefinition definition) {
        return method.getParameterCount() == 0
                && (hasLifecycleAnnotation(method, "PreDestroy")
                        || implementsMethodOf(DisposableBean.class, method, beanClass)
                        || isNamed(method, destroyMethods(beanClass, definition)));
    }

    private static boolean isInjection(Method method, Class<?> beanClass) {
        return INJECTING_ANNOTATIONS.stream()
                        .anyMatch(name -> AnnotatedElementUtils.isAnnotated(method, name))
                || ClassUtils.getAllInterfacesForClassAsSet(beanClass).stream()
                        .filter(Aware.class::isAssignableFrom)
                        .flatMap(type -> Stream.of(type.getMethods()))
                        .anyMatch(
                                declared ->
                                        Aware.class.isAssignableFrom(declared.getDeclaringClass())
                                                && isSetter(declared)
                                                && declared.getName().equals(method.getName()))
                || (isSetter(method)
                        && AnnotatedElementUtils.hasAnnotation(
                                beanClass, ConfigurationProperties.class));
    }

    private static boolean isSetter(Method method) {
        return method.getName().startsWith("set") && method.getParameterCount() == 1;
    }

    /** Unlike an injection method, a lifecycle method is also called if it is overridden. */
    private static boolean hasLifecycleAnnotation(Method method, String simpleName) {
        MergedAnnotations annotations =
                MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return Stream.of("jakarta.annotation.", "javax.annotation.")
                .anyMatch(prefix -> annotations.isPresent(prefix + simpleName));
    }

    private static boolean implementsMethodOf(Class<?> type, Method method, Class<?> beanClass) {
        return type.isAssignableFrom(beanClass) && ClassUtils.hasMethod(type, method);
    }

    private static boolean isNamed(Method method, String @Nullable ... names) {
        return names != null
                && method.getParameterCount() == 0
                && List.of(names).contains(method.getName());
    }

    /** Follows Spring's rules for a bean whose definition names no destroy method. */
    private static String @Nullable [] destroyMethods(
            Class<?> beanClass, AbstractBeanDefinition definition) {
        String declared = definition.getDestroyMethodName();
        boolean isInferred =
                declared == null
                        ? AutoCloseable.class.isAssignableFrom(beanClass)
                        : declared.equals(AbstractBeanDefinition.INFER_METHOD);
        if (!isInferred || DisposableBean.class.isAssignableFrom(beanClass)) {
            return definition.getDestroyMethodNames();
        }
        return Stream.of("close", "shutdown")
                .filter(name -> ClassUtils.hasMethod(beanClass, name))
                .limit(1)
                .toArray(String[]::new);
    }
}
