package io.raftlock.server.redis;

import java.util.List;

/** The syntax tree of a lock script. */
final class Lua {
    private Lua() {}

    sealed interface Expression {}

    /** A literal, whose value has one of the types described in {@link LuaValues}. */
    record Constant(Object value) implements Expression {}

    record Name(String name) implements Expression {}

    record Index(Expression table, Expression key) implements Expression {}

    record Call(Expression function, List<Expression> arguments) implements Expression {}

    /** A unary operation. The operator {@code ()} stands for a parenthesized expression. */
    record Unary(String operator, Expression operand) implements Expression {}

    record Binary(String operator, Expression left, Expression right) implements Expression {}

    /** A table constructor that lists values without keys. */
    record ListOf(List<Expression> elements) implements Expression {}

    /**
     * A table whose only field is {@code ok} or {@code err}, which represents a Redis status or
     * error reply with the text {@code line}.
     */
    record ReplyTable(boolean isError, Expression line) implements Expression {}

    sealed interface Statement {}

    record Local(List<String> names, List<Expression> values) implements Statement {}

    record LocalFunction(String name, List<String> parameters, Block body) implements Statement {}

    /** Assigns to a {@link Name} or an {@link Index}. */
    record Assign(Expression target, Expression value) implements Statement {}

    /** A function call used as a statement. */
    record Evaluate(Call call) implements Statement {}

    record If(Expression condition, Block then, Statement otherwise) implements Statement {}

    /** A loop over {@code ipairs} or {@code pairs} of a list. */
    record ForEach(List<String> names, Expression list, Block body) implements Statement {}

    record ForRange(String name, Expression first, Expression last, Expression step, Block body)
            implements Statement {}

    record Return(Expression value) implements Statement {}

    record Break() implements Statement {}

    record Block(List<Statement> statements) implements Statement {}
}
