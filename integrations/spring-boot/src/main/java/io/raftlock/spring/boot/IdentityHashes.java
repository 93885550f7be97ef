package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

import java.lang.reflect.Method;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the output of {@link Object#toString} in a lock name, where the {@code toString} of another
 * object has put it. For use by any thread.
 */
final class IdentityHashes {
    /** Almost no hash has fewer than five digits, whereas many other texts do. */
    private static final Pattern DEFAULT_TEXT =
            Pattern.compile(
                    "(?:(?<array>\\[(?:[ZBCSIJFD]|L[\\w.$]+;))"
                            + "|(?<lambda>\\$\\$Lambda[\\w$/]*)"
                            + "|(?<![\\w$])(?<type>(?:\\w+\\.)*\\p{Lu}[\\w$]*))"
                            + "@[0-9a-f]{5,8}(?![0-9a-f])");

    private final Method method;
    private final StartupErrors errors;

    IdentityHashes(Method method, StartupErrors errors) {
        this.method = method;
        this.errors = errors;
    }

    /** Reports the name if it has such a part, unless the caller passed that as a string. */
    void check(String name, Object target, @Nullable Object[] arguments) {
        if (name.indexOf('@') < 0) {
            return;
        }
        Matcher match = DEFAULT_TEXT.matcher(name);
        while (match.find()) {
            String type = match.group("type");
            if (Stream.of(arguments).noneMatch(argument -> isTextWith(argument, match.group()))
                    && (type == null || endsWithClass(type, target.getClass().getClassLoader()))) {
                errors.invalid(
                        new InvalidLockedException(
                                method,
                                "builds the lock name from a value whose toString prints an identity"
                                        + " hash, so equal values get different locks",
                                "Use its properties instead, as in #{#key.id}, or implement toString"
                                        + " for every object that it prints."));
            }
        }
    }

    private static boolean isTextWith(@Nullable Object argument, String part) {
        return argument instanceof String text && text.contains(part);
    }

    /** Other words may precede the name of the class, as in {@code orders.com.example.Key}. */
    private static boolean endsWithClass(String words, @Nullable ClassLoader loader) {
        return ClassUtils.isPresent(words, loader)
                || (words.contains(".")
                        && endsWithClass(words.substring(words.indexOf('.') + 1), loader));
    }
}
