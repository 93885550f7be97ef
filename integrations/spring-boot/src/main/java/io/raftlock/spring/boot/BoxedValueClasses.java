package io.raftlock.spring.boot;

import org.springframework.beans.BeanUtils;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.Elvis;
import org.springframework.expression.spel.ast.MethodReference;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.Ternary;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds Kotlin value classes that name a lock by their {@code toString}. Kotlin passes a non-null
 * parameter of such a class as the value it wraps, but usually boxes a nullable one, so the same id
 * names two locks. Unboxing it here would rename locks that running applications use.
 */
final class BoxedValueClasses {
    private BoxedValueClasses() {}

    /**
     * Reports each such use in an expression.
     *
     * @param parameters the types of the method's parameters, by name
     */
    static void check(
            Method method,
            SpelExpression expression,
            Map<String, Class<?>> parameters,
            StartupErrors errors) {
        for (SpelNode variable : printedVariables(expression.getAST()).toList()) {
            Class<?> type = parameters.get(variable.toStringAST().substring(1));
            if (type != null && isValueClass(type)) {
                errors.invalid(mistake(method, expression, variable, type));
            }
        }
    }

    /** Returns the variables whose text can become part of the result. */
    private static Stream<SpelNode> printedVariables(SpelNode node) {
        if (node instanceof VariableReference) {
            return Stream.of(node);
        }
        if (node instanceof CompoundExpression
                && node.getChild(1) instanceof MethodReference call
                && call.getName().equals("toString")) {
            return printedVariables(node.getChild(0));
        }
        if (node instanceof OpPlus || node instanceof Elvis || node instanceof Ternary) {
            return IntStream.range(node instanceof Ternary ? 1 : 0, node.getChildCount())
                    .mapToObj(node::getChild)
                    .flatMap(BoxedValueClasses::printedVariables);
        }
        return Stream.empty();
    }

    /** By name, because Kotlin is optional. */
    private static boolean isValueClass(Class<?> type) {
        return Stream.of(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getName().equals("kotlin.jvm.JvmInline"));
    }

    private static InvalidLockedException mistake(
            Method method, SpelExpression expression, SpelNode variable, Class<?> type) {
        String text = expression.getExpressionString();
        UnaryOperator<String> rewrite =
                replacement ->
                        "#{%s%s%s}"
                                .formatted(
                                        text.substring(0, variable.getStartPosition()),
                                        replacement,
                                        text.substring(variable.getEndPosition()));
        String name = variable.toStringAST();
        return new InvalidLockedException(
                method,
                ("names its lock after the toString of the nullable value class %1$s, whereas a"
                                + " non-null %1$s names it after the wrapped value, so such methods"
                                + " would not exclude each other")
                        .formatted(type.getSimpleName()),
                ("To give both the same lock, write %s, and stop the old version before you deploy"
                                + " the new name. To keep the name as it is, write %s.")
                        .formatted(
                                readableProperty(type)
                                        .map(property -> rewrite.apply(name + "?." + property))
                                        .orElse("a public property that returns the wrapped value"),
                                rewrite.apply(
                                        "T(java.util.Objects).toString(%s, null)"
                                                .formatted(name))));
    }

    private static Optional<String> readableProperty(Class<?> valueClass) {
        return Stream.of(valueClass.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getName)
                .filter(name -> BeanUtils.getPropertyDescriptor(valueClass, name) != null)
                .findFirst();
    }
}
