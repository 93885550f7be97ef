package io.raftlock.server.redis;

import io.raftlock.server.redis.Lua.Block;
import io.raftlock.server.redis.Lua.Constant;
import io.raftlock.server.redis.Lua.Expression;
import io.raftlock.server.redis.Lua.Statement;
import io.raftlock.server.redis.LuaLexer.Kind;
import io.raftlock.server.redis.LuaLexer.Token;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Parses the subset of Lua 5.1 that lock scripts use, and refuses the rest. */
final class LuaParser {
    static final int MAX_SCRIPT_BYTES = 8 * 1024;

    private static final int MAX_DEPTH = 50;
    private static final int UNARY_PRECEDENCE = 7;
    private static final Set<String> BLOCK_ENDS = Set.of("end", "else", "elseif");

    private final List<Token> tokens;
    private int position;
    private int depth;
    private boolean isInLoop;

    private LuaParser(List<Token> tokens) {
        this.tokens = tokens;
    }

    /**
     * Parses a script.
     *
     * @throws UnsupportedScript if it is outside the subset
     */
    static Block parse(String source) {
        if (source.length() > MAX_SCRIPT_BYTES) {
            throw new UnsupportedScript("has more than %s bytes".formatted(MAX_SCRIPT_BYTES));
        }
        LuaParser parser = new LuaParser(LuaLexer.tokens(source));
        Block script = parser.block();
        if (parser.peek().kind() != Kind.END) {
            throw parser.unexpected();
        }
        return script;
    }

    private Block block() {
        descend();
        List<Statement> statements = new ArrayList<>();
        while (!isAtBlockEnd()) {
            Statement next = statement();
            statements.add(next);
            accept(";");
            if (next instanceof Lua.Return || next instanceof Lua.Break) {
                break;
            }
        }
        depth--;
        return new Block(List.copyOf(statements));
    }

    private boolean isAtBlockEnd() {
        return peek().kind() == Kind.END
                || (peek().kind() == Kind.SYMBOL && BLOCK_ENDS.contains(peek().text()));
    }

    /** Reads a block and its {@code end}. */
    private Block body(boolean allowsBreak) {
        boolean wasInLoop = isInLoop;
        isInLoop = allowsBreak;
        Block body = block();
        isInLoop = wasInLoop;
        expect("end");
        return body;
    }

    private Statement statement() {
        if (accept("if")) {
            return conditional();
        } else if (accept("local")) {
            return accept("function") ? function() : local();
        } else if (accept("for")) {
            return loop();
        } else if (accept("do")) {
            return body(isInLoop);
        } else if (accept("return")) {
            return new Lua.Return(
                    isAtBlockEnd() || nextIs(";") ? new Constant(LuaValues.NIL) : expression(0));
        } else if (isInLoop && accept("break")) {
            return new Lua.Break();
        }
        boolean isInParentheses = nextIs("(");
        Expression first = suffixedExpression();
        if (first instanceof Lua.Call call) {
            return new Lua.Evaluate(call);
        }
        if (isInParentheses) {
            throw unexpected();
        }
        expect("=");
        return new Lua.Assign(first, expression(0));
    }

    private Statement conditional() {
        descend();
        Expression condition = expression(0);
        expect("then");
        Block then = block();
        Statement otherwise = new Block(List.of());
        if (accept("elseif")) {
            otherwise = conditional();
        } else if (accept("else")) {
            otherwise = body(isInLoop);
        } else {
            expect("end");
        }
        depth--;
        return new Lua.If(condition, then, otherwise);
    }

    private Statement local() {
        return new Lua.Local(names(), accept("=") ? expressions() : List.of());
    }

    private Statement function() {
        String name = newName();
        expect("(");
        List<String> parameters = nextIs(")") ? List.of() : names();
        expect(")");
        return new Lua.LocalFunction(name, parameters, body(/* allowsBreak= */ false));
    }

    private Statement loop() {
        List<String> names = names();
        if (names.size() == 1 && accept("=")) {
            Expression first = expression(0);
            expect(",");
            Expression last = expression(0);
            Expression step = accept(",") ? expression(0) : new Constant(1.0);
            expect("do");
            return new Lua.ForRange(names.get(0), first, last, step, body(/* allowsBreak= */ true));
        }
        expect("in");
        String iterator = name();
        if (!iterator.equals("ipairs") && !iterator.equals("pairs")) {
            throw new UnsupportedScript("loops with something other than ipairs or pairs");
        }
        expect("(");
        Expression list = expression(0);
        expect(")");
        expect("do");
        return new Lua.ForEach(names, list, body(/* allowsBreak= */ true));
    }

    /** Reads the names of new variables. */
    private List<String> names() {
        List<String> names = new ArrayList<>();
        do {
            names.add(newName());
        } while (accept(","));
        return names;
    }

    private String newName() {
        String name = name();
        if (name.equals("ipairs") || name.equals("pairs")) {
            throw new UnsupportedScript("redefines ipairs or pairs");
        }
        return name;
    }

    private List<Expression> expressions() {
        List<Expression> expressions = new ArrayList<>();
        do {
            expressions.add(expression(0));
        } while (accept(","));
        return expressions;
    }

    /** Reads a list that may be empty, and the symbol that closes it. */
    private List<Expression> expressionsUntil(String closingSymbol) {
        List<Expression> expressions = nextIs(closingSymbol) ? List.of() : expressions();
        expect(closingSymbol);
        return expressions;
    }

    /** Parses an expression, consuming operators that bind more tightly than {@code precedence}. */
    private Expression expression(int precedence) {
        descend();
        Expression left =
                nextIs("not") || nextIs("-") || nextIs("#")
                        ? new Lua.Unary(take().text(), expression(UNARY_PRECEDENCE))
                        : simpleExpression();
        while (peek().kind() == Kind.SYMBOL && precedenceOf(peek().text()) > precedence) {
            String operator = take().text();
            left = new Lua.Binary(operator, left, expression(precedenceOf(operator)));
        }
        depth--;
        return left;
    }

    /** Returns 0 for a symbol that is not a binary operator. */
    private static int precedenceOf(String symbol) {
        return switch (symbol) {
            case "or" -> 1;
            case "and" -> 2;
            case "<", ">", "<=", ">=", "~=", "==" -> 3;
            case ".." -> 4;
            case "+", "-" -> 5;
            case "*", "/" -> 6;
            default -> 0;
        };
    }

    private Expression simpleExpression() {
        if (peek().kind() == Kind.NUMBER) {
            return new Constant(LuaValues.number(take().text()));
        } else if (peek().kind() == Kind.STRING) {
            return new Constant(take().text());
        } else if (nextIs("true") || nextIs("false")) {
            return new Constant(take().text().equals("true"));
        } else if (accept("nil")) {
            return new Constant(LuaValues.NIL);
        }
        return accept("{") ? table() : suffixedExpression();
    }

    private Expression table() {
        if (peek().kind() == Kind.NAME
                && tokens.get(position + 1).equals(new Token(Kind.SYMBOL, "="))) {
            String field = name();
            if (!field.equals("ok") && !field.equals("err")) {
                throw new UnsupportedScript("has a table with a field other than ok or err");
            }
            expect("=");
            Expression line = expression(0);
            expect("}");
            return new Lua.ReplyTable(field.equals("err"), line);
        }
        return new Lua.ListOf(expressionsUntil("}"));
    }

    /** Parses a name or a parenthesized expression, and any indexes and calls that follow it. */
    private Expression suffixedExpression() {
        Expression prefix;
        if (accept("(")) {
            prefix = new Lua.Unary("()", expression(0));
            expect(")");
        } else {
            prefix = new Lua.Name(name());
        }
        while (true) {
            if (accept(".")) {
                prefix = new Lua.Index(prefix, new Constant(name()));
            } else if (accept("[")) {
                prefix = new Lua.Index(prefix, expression(0));
                expect("]");
            } else if (accept("(")) {
                prefix = new Lua.Call(prefix, expressionsUntil(")"));
            } else {
                return prefix;
            }
        }
    }

    private void descend() {
        if (++depth > MAX_DEPTH) {
            throw new UnsupportedScript("is nested too deeply");
        }
    }

    private String name() {
        if (peek().kind() != Kind.NAME) {
            throw unexpected();
        }
        return take().text();
    }

    private Token peek() {
        return tokens.get(position);
    }

    private Token take() {
        return tokens.get(position++);
    }

    private boolean nextIs(String symbol) {
        return peek().kind() == Kind.SYMBOL && peek().text().equals(symbol);
    }

    private boolean accept(String symbol) {
        boolean isNext = nextIs(symbol);
        position += isNext ? 1 : 0;
        return isNext;
    }

    private void expect(String symbol) {
        if (!accept(symbol)) {
            throw unexpected();
        }
    }

    private UnsupportedScript unexpected() {
        return new UnsupportedScript(
                switch (peek().kind()) {
                    case END -> "ends too early";
                    case STRING -> "has an unexpected string";
                    case NAME, NUMBER, SYMBOL ->
                            "has an unexpected '%s'".formatted(Words.excerpt(peek().text()));
                });
    }
}
