package io.raftlock.server.redis;

import static io.raftlock.server.redis.LuaValues.NIL;

import io.raftlock.server.redis.Lua.Expression;
import io.raftlock.server.redis.Lua.Statement;
import io.raftlock.server.redis.LuaLibrary.Member;
import io.raftlock.server.redis.LuaValues.Status;
import io.raftlock.server.redis.LuaValues.Table;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * A tree-walking interpreter that follows one execution path through a script, with given KEYS and
 * ARGV. It changes no keys: the {@link Branch} records what the script would do. All work is
 * charged to a budget of steps, and a script that exhausts the budget is refused.
 */
final class LuaWalk {
    private static final int MAX_DEPTH = 120;
    private static final Member UNPACK = new Member("unpack");

    /** The result of a statement that leaves its loop. */
    private static final Object BREAK = new Object();

    /** A local variable, linked to those declared before it. */
    private static final class Variable {
        final String name;
        final @Nullable Variable outer;
        Object value;

        Variable(String name, Object value, @Nullable Variable outer) {
            this.name = name;
            this.value = value;
            this.outer = outer;
        }
    }

    private static final class Closure {
        final Lua.LocalFunction function;
        final Variable scope;

        Closure(Lua.LocalFunction function, Variable scope) {
            this.function = function;
            this.scope = scope;
        }
    }

    private final Branch branch;
    private final LuaOperators operators;
    private final LuaLibrary library;
    private final Table keys;
    private final Table arguments;
    private @Nullable Variable scope;
    private int depth;

    LuaWalk(Branch branch, List<String> keys, List<String> arguments) {
        this.branch = branch;
        this.keys = new Table(keys);
        this.arguments = new Table(arguments);
        branch.spendSteps(keys.size() + arguments.size());
        operators = new LuaOperators(branch);
        library = new LuaLibrary(branch, keys);
    }

    /** Returns the result of a script, or of the body of a function. */
    Object resultOf(Lua.Block body) {
        Object result = run(body);
        return result == null ? NIL : result;
    }

    /**
     * Runs one iteration of a loop, and returns what it appends to the list with the given name.
     * That list, KEYS and ARGV are all that iterations share, so this refuses any other use of the
     * list, any change to the two tables, and leaving the loop.
     */
    Table resultOfIteration(String listName, Lua.ForRange loop, int index) {
        Table appended = new Table(List.of());
        Object list = new LuaValues.AppendOnly(appended);
        Variable listVariable = new Variable(listName, list, null);
        scope = listVariable;
        List<Object> keysBefore = List.copyOf(keys.elements());
        List<Object> argumentsBefore = List.copyOf(arguments.elements());
        if (run(loop.body(), List.of(loop.name()), List.of((double) index)) != null
                || !listVariable.value.equals(list)
                || !keys.elements().equals(keysBefore)
                || !arguments.elements().equals(argumentsBefore)) {
            throw new UnsupportedScript("has a loop whose iterations depend on each other");
        }
        return appended;
    }

    /**
     * Runs a statement, and returns the value of a {@code return}, {@link #BREAK} for a {@code
     * break}, or null if execution continues with the next statement.
     */
    private @Nullable Object run(Statement statement) {
        descend();
        Object result = null;
        switch (statement) {
            case Lua.Block block -> result = run(block, List.of(), List.of());
            case Lua.If test ->
                    result =
                            run(
                                    operators.isTrue(evaluate(test.condition()))
                                            ? test.then()
                                            : test.otherwise());
            case Lua.Return returnStatement -> result = evaluate(returnStatement.value());
            case Lua.Local local -> declare(local.names(), evaluateAll(local.values()));
            case Lua.Evaluate call -> evaluate(call.call());
            case Lua.Assign assign -> assign(assign.target(), assign.value());
            case Lua.ForEach loop -> result = forEach(loop);
            case Lua.ForRange loop -> result = forRange(loop);
            case Lua.LocalFunction function -> {
                Variable functionVariable = new Variable(function.name(), NIL, scope);
                functionVariable.value = new Closure(function, functionVariable);
                scope = functionVariable;
            }
            case Lua.Break _ -> result = BREAK;
        }
        depth--;
        return result;
    }

    private @Nullable Object run(Lua.Block block, List<String> names, List<Object> values) {
        branch.spendSteps(1);
        Variable outer = scope;
        declare(names, values);
        Object result = null;
        for (int i = 0; result == null && i < block.statements().size(); i++) {
            result = run(block.statements().get(i));
        }
        scope = outer;
        return result;
    }

    private void declare(List<String> names, List<Object> values) {
        branch.spendSteps(names.size());
        for (int i = 0; i < names.size(); i++) {
            scope = new Variable(names.get(i), i < values.size() ? values.get(i) : NIL, scope);
        }
    }

    private @Nullable Object forEach(Lua.ForEach loop) {
        Table list = table(evaluate(loop.list()));
        Object result = null;
        for (int i = 1; result == null && i <= list.length(); i++) {
            result = run(loop.body(), loop.names(), List.of((double) i, list.get(i)));
        }
        return result == BREAK ? null : result;
    }

    private @Nullable Object forRange(Lua.ForRange loop) {
        long i = LuaValues.wholeNumber(evaluate(loop.first()));
        long last = LuaValues.wholeNumber(evaluate(loop.last()));
        long step = LuaValues.wholeNumber(evaluate(loop.step()));
        Object result = null;
        while (result == null && (step > 0 ? i <= last : i >= last)) {
            result = run(loop.body(), List.of(loop.name()), List.of((double) i));
            i += step;
        }
        return result == BREAK ? null : result;
    }

    private void assign(Expression target, Expression source) {
        if (target instanceof Lua.Index index) {
            Table table = table(evaluate(index.table()));
            Object key = evaluate(index.key());
            // A non-numeric key becomes the invalid index 0, which the table refuses.
            table.set(key instanceof Double ? LuaValues.wholeNumber(key) : 0, evaluate(source));
            return;
        }
        String name = ((Lua.Name) target).name();
        Variable variable = find(name);
        if (variable == null) {
            throw new UnsupportedScript(
                    "sets the global variable '%s'".formatted(Words.excerpt(name)));
        }
        variable.value = evaluate(source);
    }

    private @Nullable Variable find(String name) {
        Variable variable = scope;
        while (variable != null && !variable.name.equals(name)) {
            branch.spendSteps(1);
            variable = variable.outer;
        }
        return variable;
    }

    /** Evaluates a list, whose last element may be a call of {@code unpack}. */
    private List<Object> evaluateAll(List<Expression> expressions) {
        List<Object> values = new ArrayList<>();
        for (int i = 0; i < expressions.size(); i++) {
            if (i == expressions.size() - 1
                    && expressions.get(i) instanceof Lua.Call call
                    && call.function() instanceof Lua.Name name
                    && call.arguments().size() == 1
                    && evaluate(name).equals(UNPACK)) {
                Table list = table(evaluate(call.arguments().get(0)));
                branch.spendSteps(list.length());
                values.addAll(list.elements());
            } else {
                values.add(evaluate(expressions.get(i)));
            }
        }
        return values;
    }

    private Object evaluate(Expression expression) {
        descend();
        Object value =
                switch (expression) {
                    case Lua.Constant constant -> constant.value();
                    case Lua.Name name -> variable(name.name());
                    case Lua.Index index -> element(evaluate(index.table()), evaluate(index.key()));
                    case Lua.Call call ->
                            call(evaluate(call.function()), evaluateAll(call.arguments()));
                    case Lua.Binary binary -> binary(binary);
                    case Lua.Unary unary ->
                            operators.unary(unary.operator(), evaluate(unary.operand()));
                    case Lua.ReplyTable reply ->
                            new Status(reply.isError(), LuaLibrary.line(evaluate(reply.line())));
                    case Lua.ListOf list -> new Table(evaluateAll(list.elements()));
                };
        depth--;
        return value;
    }

    private Object variable(String name) {
        Variable variable = find(name);
        if (variable != null) {
            return variable.value;
        }
        return switch (name) {
            case "KEYS" -> keys;
            case "ARGV" -> arguments;
            // Any other global must name a library function or table, or the script is refused.
            default -> new Member(name);
        };
    }

    private static Object element(Object container, Object key) {
        if (container instanceof Table table && key instanceof Double) {
            return table.get(LuaValues.wholeNumber(key));
        }
        if (container instanceof Status status && key instanceof String field) {
            return field.equals(status.isError ? "err" : "ok") ? status.line : NIL;
        }
        if (container instanceof Member member && key instanceof String field) {
            return new Member(member.name() + "." + field);
        }
        throw new UnsupportedScript("indexes something other than a list or a reply");
    }

    private Object binary(Lua.Binary binary) {
        Object left = evaluate(binary.left());
        return switch (binary.operator()) {
            case "and" -> operators.isTrue(left) ? evaluate(binary.right()) : left;
            case "or" -> operators.isTrue(left) ? left : evaluate(binary.right());
            default -> operators.binary(binary.operator(), left, evaluate(binary.right()));
        };
    }

    private Object call(Object function, List<Object> values) {
        if (function instanceof Member member) {
            return library.call(member, values);
        }
        if (!(function instanceof Closure closure)) {
            throw new UnsupportedScript("calls something that is not a function");
        }
        Variable callerScope = scope;
        scope = closure.scope;
        declare(closure.function.parameters(), values);
        Object result = resultOf(closure.function.body());
        scope = callerScope;
        return result;
    }

    private static Table table(Object value) {
        if (value instanceof Table table) {
            return table;
        }
        throw new UnsupportedScript("uses something as a list that is not one");
    }

    private void descend() {
        branch.spendSteps(1);
        if (++depth > MAX_DEPTH) {
            throw new UnsupportedScript("is nested too deeply");
        }
    }
}
