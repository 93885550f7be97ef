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
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
     * Describes each such use in an expression, with its remedy.
     *
     * @param parameters the types of the method's parameters, by name
     */
    static List<String> problems(SpelExpression expression, Map<String, Class<?>> parameters) {
        return printedVariables(expression.getAST())
                .<String>mapMulti(
                        (variable, problems) -> {
                            Class<?> type = parameters.get(variable.toStringAST().substring(1));
                            if (type != null && isValueClass(type)) {
                                problems.accept(describe(expression, variable, type));
                            }
                        })
                .toList();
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

    private static String describe(SpelExpression expression, SpelNode variable, Class<?> type) {
        String remedy =
                readableProperty(type)
                        .map(
                                property ->
                                        new StringBuilder(expression.getExpressionString())
                                                .insert(variable.getEndPosition(), "?." + property))
                        .map("write #{%s} here"::formatted)
                        .orElse("use a public property that returns the wrapped value here");
        return ("names its lock after the toString of the nullable value class %1$s, whereas a"
                        + " non-null %1$s names it after the wrapped value, so such methods may not"
                        + " exclude each other. To give both the same lock, %2$s, and stop the old"
                        + " version before you deploy the new name")
                .formatted(type.getSimpleName(), remedy);
    }

    private static Optional<String> readableProperty(Class<?> valueClass) {
        return Stream.of(valueClass.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getName)
                .filter(name -> BeanUtils.getPropertyDescriptor(valueClass, name) != null)
                .findFirst();
    }
}
