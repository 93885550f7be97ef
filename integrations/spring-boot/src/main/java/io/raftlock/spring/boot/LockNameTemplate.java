package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.context.expression.BeanFactoryResolver;
import org.springframework.context.expression.MethodBasedEvaluationContext;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.expression.BeanResolver;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.CompoundExpression;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.PropertyOrFieldReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The name of a lock, with SpEL expressions on the arguments of a method. */
final class LockNameTemplate {
    private static final SpelExpressionParser PARSER = new SpelExpressionParser();
    private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();

    private final Method method;
    private final List<Expression> parts;
    private final BeanResolver beans;
    private final NameConverter converter;
    private final IdentityHashes identityHashes;

    private LockNameTemplate(
            Method method, List<Expression> parts, BeanResolver beans, StartupErrors errors) {
        this.method = method;
        this.parts = parts;
        this.beans = beans;
        this.converter = new NameConverter(method);
        this.identityHashes = new IdentityHashes(method, errors);
    }

    /**
     * Parses a template.
     *
     * @throws InvalidLockedException if it is empty, or has an expression that cannot work
     */
    static LockNameTemplate parse(
            Method method,
            String template,
            ConfigurableBeanFactory beanFactory,
            StartupErrors errors) {
        String text = beanFactory.resolveEmbeddedValue(template);
        if (!StringUtils.hasText(text)) {
            throw new InvalidLockedException(
                    method, "has no name", "Name the lock, as in @Locked(\"orders/#{#id}\").");
        }
        LockNameTemplate parsed =
                new LockNameTemplate(
                        method,
                        partsOf(method, text),
                        new BeanFactoryResolver(beanFactory),
                        errors);
        parsed.check(template, errors);
        return parsed;
    }

    private static List<Expression> partsOf(Method method, String text) {
        try {
            Expression whole = PARSER.parseExpression(text, new TemplateParserContext());
            return whole instanceof CompositeStringExpression composite
                    ? List.of(composite.getExpressions())
                    : List.of(whole);
        } catch (ParseException wrong) {
            throw new InvalidLockedException(
                    method,
                    "has a name that is not a valid template: " + wrong.getMessage(),
                    "Write expressions as in \"orders/#{#id}\".");
        }
    }

    private void check(String template, StartupErrors errors) {
        Map<String, Class<?>> parameters = parameters();
        LiteralText literal = new LiteralText(method, parameters.keySet(), errors);
        Set<String> known = new HashSet<>(List.of("#root", "#this"));
        parameters.keySet().forEach(name -> known.add("#" + name));
        for (Expression part : parts) {
            if (part instanceof SpelExpression expression) {
                checkNames(expression.getAST(), true, known);
                checkTypes(expression.getAST(), parameters);
                BoxedValueClasses.check(method, expression, parameters, errors);
            } else {
                literal.requireNoParameter(part.getExpressionString());
            }
        }
        boolean allowsBraces =
                NAMES.getParameterNames(method) != null
                        && parts.stream().anyMatch(SpelExpression.class::isInstance);
        parts.stream()
                .filter(part -> !(part instanceof SpelExpression))
                .forEach(
                        part ->
                                literal.reportExpressions(
                                        part.getExpressionString(), allowsBraces));
        literal.reportPlaceholders(template);
    }

    /** Returns the types of the parameters, by all names that SpEL has for them. */
    private Map<String, Class<?>> parameters() {
        Map<String, Class<?>> parameters = new HashMap<>();
        Class<?>[] types = method.getParameterTypes();
        String[] declared = NAMES.getParameterNames(method);
        for (int i = 0; i < types.length; i++) {
            parameters.put("p" + i, types[i]);
            parameters.put("a" + i, types[i]);
            if (declared != null) {
                parameters.put(declared[i], types[i]);
            }
        }
        return parameters;
    }

    /** Checks parameters that become text as they are. Other values are known only in a call. */
    private void checkTypes(SpelNode node, Map<String, Class<?>> parameters) {
        if (node instanceof VariableReference) {
            Class<?> type = parameters.get(node.toStringAST().substring(1));
            if (type != null) {
                converter.checkType(type);
            }
        } else if (node instanceof OpPlus) {
            for (int i = 0; i < node.getChildCount(); i++) {
                checkTypes(node.getChild(i), parameters);
            }
        }
    }

    /**
     * An unknown variable would be null, and an unknown property fail with each call.
     *
     * @param isFirst whether the node does not apply to the value of another
     */
    private void checkNames(SpelNode node, boolean isFirst, Set<String> known) {
        String text = node.toStringAST();
        if (node instanceof VariableReference && !known.contains(text)) {
            throw new InvalidLockedException(
                    method,
                    "builds the lock name from %s, which is not a parameter".formatted(text),
                    "Correct the name, or write #p0 for the first parameter, or compile with -parameters.");
        }
        if (node instanceof PropertyOrFieldReference && isFirst) {
            throw new InvalidLockedException(
                    method,
                    "builds the lock name from \"%s\", which is not an expression".formatted(text),
                    "Write #%s for a parameter.".formatted(text));
        }
        for (int i = 0; i < node.getChildCount(); i++) {
            boolean isChained = node instanceof CompoundExpression && i > 0;
            checkNames(node.getChild(i), isFirst && !isChained, known);
        }
    }

    /**
     * Returns the name for a call.
     *
     * @throws IllegalArgumentException if a part of it is null, or cannot name a lock
     */
    String resolve(Object target, @Nullable Object[] arguments) {
        try {
            return evaluate(target, arguments);
        } catch (InvalidLockedException refused) {
            // After startup, no failure analyzer adds the remedy.
            throw new IllegalArgumentException(
                    refused.getMessage() + ". " + refused.action(), refused);
        }
    }

    private String evaluate(Object target, @Nullable Object[] arguments) {
        MethodBasedEvaluationContext context =
                new MethodBasedEvaluationContext(target, method, arguments, NAMES);
        context.setBeanResolver(beans);
        context.setTypeConverter(converter);
        StringBuilder name = new StringBuilder();
        for (Expression part : parts) {
            String value = converter.convert(part.getValue(context));
            if (value == null) {
                throw new IllegalArgumentException(
                        "the lock of %s has no name, because %s is null; pass a value, or give a default with ?:"
                                .formatted(
                                        ClassUtils.getQualifiedMethodName(method),
                                        part.getExpressionString()));
            }
            name.append(value);
        }
        converter.checkName(name.toString(), arguments);
        identityHashes.check(name.toString(), target, arguments);
        return name.toString();
    }
}
