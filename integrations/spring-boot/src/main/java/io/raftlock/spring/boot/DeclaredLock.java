package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;

import java.lang.reflect.Executable;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lock of a {@link Locked} method, as far as the annotation alone tells. */
record DeclaredLock(Locked annotation) {
    private static final Pattern VARIABLE_PART = Pattern.compile("[#$]\\{");
    private static final Pattern UP_TO_PLACEHOLDER = Pattern.compile("[^#$]*\\$\\{[^{}]*}");

    static @Nullable DeclaredLock of(Executable method) {
        Locked annotation = AnnotatedElementUtils.findMergedAnnotation(method, Locked.class);
        return annotation == null ? null : new DeclaredLock(annotation);
    }

    List<String> names() {
        return annotation.names().length == 0
                ? List.of(annotation.name())
                : List.of(annotation.names());
    }

    /** Returns false only if no holder of this lock can be holding the other one. */
    boolean mayInclude(DeclaredLock other) {
        if (annotation.mode() == Locked.Mode.READ && other.annotation.mode() == Locked.Mode.WRITE) {
            return false;
        }
        return other.names().stream()
                .allMatch(needed -> names().stream().anyMatch(held -> mayBeEqual(held, needed)));
    }

    /** Compares the plain text at both ends. Anything in between can make up for a difference. */
    static boolean mayBeEqual(String one, String other) {
        Matcher shared = UP_TO_PLACEHOLDER.matcher(one);
        if (shared.lookingAt() && other.startsWith(shared.group())) {
            return mayBeEqual(one.substring(shared.end()), other.substring(shared.end()));
        }
        return (mayStart(one, other) || mayStart(other, one))
                && (tail(one).endsWith(tail(other)) || tail(other).endsWith(tail(one)));
    }

    /** Returns whether the first name can continue its plain start with that of the second. */
    private static boolean mayStart(String name, String longer) {
        Matcher variable = VARIABLE_PART.matcher(name);
        return variable.find()
                ? longer.startsWith(name.substring(0, variable.start()))
                : longer.equals(name);
    }

    private static String tail(String name) {
        return name.substring(name.lastIndexOf('}') + 1);
    }

    @Override
    public String toString() {
        String names = '"' + String.join("\", \"", names()) + '"';
        return annotation.mode() == Locked.Mode.EXCLUSIVE
                ? names
                : "%s (%s)".formatted(names, annotation.mode());
    }
}
