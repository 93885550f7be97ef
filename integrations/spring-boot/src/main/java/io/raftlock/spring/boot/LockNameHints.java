package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.aot.BeanRegistrationAotContribution;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.RegisteredBean;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Registers the reflection that the names of a bean's locked methods need in a native image. */
final class LockNameHints implements BeanRegistrationAotProcessor {
    private static final Pattern BEAN = Pattern.compile("@'?([\\w$]+)");
    private static final Pattern TYPE = Pattern.compile("\\bT\\(\\s*([\\w$.]+)");
    private static final Pattern MEMBER = Pattern.compile("\\.\\s*([\\w$]+)");

    /** The types of literals, and of the results of operators. */
    private static final List<Class<?>> LITERALS =
            List.of(String.class, Boolean.class, Integer.class, Long.class, Double.class);

    @Override
    public @Nullable BeanRegistrationAotContribution processAheadOfTime(RegisteredBean bean) {
        Class<?> type = ClassUtils.getUserClass(bean.getBeanClass());
        if (!AnnotationUtils.isCandidateClass(type, Locked.class)) {
            return null;
        }
        List<Method> methods =
                Stream.of(ReflectionUtils.getUniqueDeclaredMethods(type))
                        .filter(method -> lockedOn(method).isPresent())
                        .toList();
        if (methods.isEmpty()) {
            return null;
        }
        return (generation, code) -> {
            ReflectionHints hints = generation.getRuntimeHints().reflection();
            methods.forEach(method -> register(hints, method, type, bean.getBeanFactory()));
        };
    }

    private static MergedAnnotation<Locked> lockedOn(Method method) {
        return MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(Locked.class);
    }

    private static void register(
            ReflectionHints hints, Method method, Class<?> target, BeanFactory beans) {
        MergedAnnotation<Locked> locked = lockedOn(method);
        hints.registerMethod(method, ExecutableMode.INVOKE);
        if (locked.getSource() instanceof Method annotated) {
            hints.registerMethod(annotated, ExecutableMode.INVOKE);
        }
        String text = locked.getString("name") + String.join("", locked.getStringArray("names"));
        if (!text.contains("#{")) {
            return;
        }
        Reachable reachable = new Reachable(hints, matches(MEMBER, text), new HashSet<>());
        LITERALS.forEach(reachable::add);
        for (int at = 0; at < method.getParameterCount(); at++) {
            reachable.add(ResolvableType.forMethodParameter(method, at, target));
        }
        if (text.contains("#root") || text.contains("#this")) {
            reachable.add(target);
        }
        for (String name : matches(BEAN, text)) {
            reachable.add(beans.containsBean(name) ? beans.getType(name) : null);
        }
        for (String name : matches(TYPE, text)) {
            String full = name.contains(".") ? name : "java.lang." + name;
            if (ClassUtils.isPresent(full, target.getClassLoader())) {
                reachable.add(ClassUtils.resolveClassName(full, target.getClassLoader()));
            }
        }
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    /**
     * The types that an expression can reach, judging by declared types.
     *
     * @param members the properties and methods that the expression mentions
     */
    private record Reachable(ReflectionHints hints, List<String> members, Set<Class<?>> seen) {

        void add(ResolvableType type) {
            add(type.resolve());
            for (Class<?> element : type.resolveGenerics()) {
                add(element);
            }
        }

        void add(@Nullable Class<?> declared) {
            if (declared == null) {
                return;
            }
            Class<?> type = ClassUtils.resolvePrimitiveIfNecessary(declared);
            if (type.isArray()) {
                add(type.getComponentType());
            } else if (seen.add(type)) {
                // Also for toString, which NameConverter inspects.
                hints.registerType(type, MemberCategory.INVOKE_PUBLIC_METHODS);
                addMembersOf(type);
            }
        }

        private void addMembersOf(Class<?> type) {
            for (Method method : type.getMethods()) {
                if (members.stream().anyMatch(member -> isAccessor(method, member))) {
                    add(ResolvableType.forMethodReturnType(method, type));
                }
            }
            for (Field field : type.getFields()) {
                if (members.contains(field.getName())) {
                    hints.registerField(field);
                    add(ResolvableType.forField(field, type));
                }
            }
            if (type.isRecord()) {
                // NameConverter checks all components of a record.
                for (RecordComponent component : type.getRecordComponents()) {
                    hints.registerMethod(component.getAccessor(), ExecutableMode.INVOKE);
                    add(ResolvableType.forType(component.getGenericType()));
                }
            }
        }

        private static boolean isAccessor(Method method, String member) {
            String name = method.getName().toLowerCase(Locale.ROOT);
            String wanted = member.toLowerCase(Locale.ROOT);
            return List.of(wanted, "get" + wanted, "is" + wanted).contains(name);
        }
    }
}
