package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.aot.BeanRegistrationAotContribution;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The calls that a bean makes to its own {@link Locked} methods without their lock. A false alarm
 * would stop a correct application, so every doubt counts in the bean's favour.
 *
 * @param problems a sentence for each pair of caller and callee
 */
record CallsOnThis(List<String> problems) {
    private static final Logger LOG = LoggerFactory.getLogger(CallsOnThis.class);

    private static final String REMEDY =
            "Only a call through Spring's proxy takes the lock. Move the locked method to another"
                    + " bean, call it through a reference to its own bean that is injected with"
                    + " @Lazy, or wrap the call in client.lock(name).run(...). If the call is safe as"
                    + " it is, set allowCallsOnThis = true in the method's @Locked.";

    static CallsOnThis in(Class<?> beanClass) {
        Class<?> type = ClassUtils.getUserClass(beanClass);
        Set<String> problems = new TreeSet<>();
        // An abstract type is only a prediction of the bean's class.
        if (!Modifier.isAbstract(type.getModifiers())) {
            try {
                BeanCode code = new BeanCode(type);
                candidates(type).forEach(entry -> problems.addAll(problemsOf(entry, code)));
            } catch (RuntimeException | LinkageError unreadable) {
                LOG.debug("{} was not checked for calls on this", type.getName(), unreadable);
            }
        }
        return new CallsOnThis(List.copyOf(problems));
    }

    void report(StartupErrors errors) {
        if (!problems.isEmpty()) {
            errors.report(String.join(" ", problems), REMEDY);
        }
    }

    private static Stream<Executable> candidates(Class<?> type) {
        Stream<Method> methods =
                Stream.concat(
                                Stream.of(ReflectionUtils.getAllDeclaredMethods(type)),
                                Stream.of(type.getMethods()))
                        .filter(method -> !Modifier.isStatic(method.getModifiers()))
                        .map(method -> AopUtils.getMostSpecificMethod(method, type))
                        .filter(method -> !method.isSynthetic())
                        .filter(method -> !ReflectionUtils.isObjectMethod(method))
                        .filter(method -> !method.getDeclaringClass().getName().startsWith("java."))
                        .distinct();
        return Stream.concat(Stream.of(type.getDeclaredConstructors()), methods);
    }

    private static List<String> problemsOf(Executable entry, BeanCode code) {
        DeclaredLock held = DeclaredLock.of(entry);
        List<String> problems =
                BareCallSearch.from(entry, code).stream()
                        .map(callee -> problemOf(entry, held, callee))
                        .flatMap(Stream::ofNullable)
                        .toList();
        return problems.isEmpty() || held != null || isEntryPoint(entry, code)
                ? problems
                : List.of();
    }

    private static @Nullable String problemOf(
            Executable entry, @Nullable DeclaredLock held, Method callee) {
        DeclaredLock needed = Objects.requireNonNull(DeclaredLock.of(callee));
        if (needed.annotation().allowCallsOnThis()
                // Spring redirects a call of a @Bean method to the container.
                || AnnotatedElementUtils.hasAnnotation(callee, Bean.class)
                || (held != null && held.mayInclude(needed))) {
            return null;
        }
        return "@Locked method %s runs without its lock, because %s calls it on this%s."
                .formatted(
                        ClassUtils.getQualifiedMethodName(callee),
                        entry instanceof Method method
                                ? ClassUtils.getQualifiedMethodName(method)
                                : "the constructor of " + entry.getName(),
                        held == null ? "" : ", and holds %s instead of %s".formatted(held, needed));
    }

    /** Returns whether code outside the bean runs this method on the bare bean. */
    private static boolean isEntryPoint(Executable entry, BeanCode code) {
        Class<?> bean = code.bean();
        if (!(entry instanceof Method method)
                || ContainerCallback.of(method, bean, new RootBeanDefinition()).isPresent()) {
            return true;
        }
        int modifiers = method.getModifiers();
        if (Modifier.isPrivate(modifiers)) {
            // A private request handler runs on the proxy.
            return hasSpringAnnotation(method, "Schedule[ds]|Listener");
        }
        // In a final method, this is the proxy.
        if (Modifier.isFinal(modifiers)) {
            return false;
        }
        if (Modifier.isPublic(modifiers)) {
            // A library's interface has default methods that most applications never use.
            return !method.isDefault() || haveSameOrigin(method.getDeclaringClass(), bean);
        }
        // Otherwise it is a helper, either of this class or for other subclasses.
        return !code.calls(method.getName())
                && (method.getDeclaringClass() == bean
                        || hasSpringAnnotation(method, "Schedule[ds]|Listener|Mapping"));
    }

    private static boolean haveSameOrigin(Class<?> one, Class<?> other) {
        return Objects.equals(
                one.getProtectionDomain().getCodeSource(),
                other.getProtectionDomain().getCodeSource());
    }

    /** Such as {@code @Scheduled}, {@code @GetMapping} or {@code @KafkaListener}. */
    private static boolean hasSpringAnnotation(Method method, String suffixes) {
        return MergedAnnotations.from(method).stream()
                .map(annotation -> annotation.getType().getName())
                .anyMatch(name -> name.matches("org\\.springframework\\..*(" + suffixes + ")"));
    }

    /** Checks while a native image is being built, since it will have no class files. */
    static final class AheadOfTime implements BeanRegistrationAotProcessor {
        @Override
        public @Nullable BeanRegistrationAotContribution processAheadOfTime(RegisteredBean bean) {
            if (!LockedBeanCheck.findLockedMethods(bean.getBeanClass()).isEmpty()) {
                Environment environment =
                        bean.getBeanFactory()
                                .getBean(
                                        ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME,
                                        Environment.class);
                in(bean.getBeanClass()).report(new StartupErrors(environment));
            }
            return null;
        }
    }
}
