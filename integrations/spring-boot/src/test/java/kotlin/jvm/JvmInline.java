package kotlin.jvm;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Marks a value class as Kotlin does. Kotlin's own library would change how Spring runs all tests.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface JvmInline {}
