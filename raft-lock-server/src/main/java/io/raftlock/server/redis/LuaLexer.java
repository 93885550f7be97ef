package io.raftlock.server.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Splits a script into the tokens of Lua 5.1. */
final class LuaLexer {
    static final int MAX_TOKENS = 1_000;

    private static final Set<String> KEYWORDS =
            Set.of(
                    "and",
                    "break",
                    "do",
                    "else",
                    "elseif",
                    "end",
                    "false",
                    "for",
                    "function",
                    "if",
                    "in",
                    "local",
                    "nil",
                    "not",
                    "or",
                    "repeat",
                    "return",
                    "then",
                    "true",
                    "until",
                    "while");
    private static final Set<String> TWO_CHAR_OPERATORS = Set.of("==", "~=", "<=", ">=", "..");
    private static final String ESCAPE_LETTERS = "abfnrtv\\\"'";
    private static final String ESCAPE_VALUES = "\007\b\f\n\r\t\013\\\"'";

    enum Kind {
        NAME,
        NUMBER,
        STRING,
        /** A keyword, an operator or punctuation. */
        SYMBOL,
        END
    }

    record Token(Kind kind, String text) {}

    private final String source;
    private int position;

    private LuaLexer(String source) {
        this.source = source;
    }

    /** Returns the tokens, of which the last is {@link Kind#END}. */
    static List<Token> tokens(String source) {
        LuaLexer lexer = new LuaLexer(source);
        List<Token> tokens = new ArrayList<>();
        while (lexer.skipBlanks()) {
            if (tokens.size() == MAX_TOKENS) {
                throw new UnsupportedScript("has more than %s tokens".formatted(MAX_TOKENS));
            }
            tokens.add(lexer.next());
        }
        tokens.add(new Token(Kind.END, "the end"));
        return tokens;
    }

    /** Skips white space and comments, and returns whether a token follows. */
    private boolean skipBlanks() {
        while (position < source.length()) {
            if (source.startsWith("--", position)) {
                position += 2;
                skipComment();
            } else if (" \t\r\n\f\013".indexOf(peek(0)) >= 0) {
                position++;
            } else {
                return true;
            }
        }
        return false;
    }

    private void skipComment() {
        if (bracketLevel() >= 0) {
            String _ = longString();
            return;
        }
        while (position < source.length() && peek(0) != '\n' && peek(0) != '\r') {
            position++;
        }
    }

    private Token next() {
        char first = peek(0);
        int start = position;
        if (isDigit(first) || (first == '.' && isDigit(peek(1)))) {
            return new Token(Kind.NUMBER, number());
        }
        if (isLetter(first)) {
            while (isLetter(peek(0)) || isDigit(peek(0))) {
                position++;
            }
            String word = source.substring(start, position);
            return new Token(KEYWORDS.contains(word) ? Kind.SYMBOL : Kind.NAME, word);
        }
        if (first == '"' || first == '\'') {
            return new Token(Kind.STRING, quotedString(first));
        }
        if (bracketLevel() >= 0) {
            return new Token(Kind.STRING, longString());
        }
        position += TWO_CHAR_OPERATORS.contains("" + first + peek(1)) ? 2 : 1;
        return new Token(Kind.SYMBOL, source.substring(start, position));
    }

    private String number() {
        int start = position;
        while (isDigit(peek(0)) || peek(0) == '.') {
            position++;
        }
        if (peek(0) == 'e' || peek(0) == 'E') {
            position += peek(1) == '+' || peek(1) == '-' ? 2 : 1;
        }
        while (isLetter(peek(0)) || isDigit(peek(0))) {
            position++;
        }
        return source.substring(start, position);
    }

    private String quotedString(char quote) {
        StringBuilder text = new StringBuilder();
        position++;
        while (peek(0) != quote) {
            if (position >= source.length() || peek(0) == '\n' || peek(0) == '\r') {
                throw new UnsupportedScript("has an unterminated string");
            }
            char next = source.charAt(position++);
            text.append(next == '\\' ? escapeSequence() : next);
        }
        position++;
        return text.toString();
    }

    private char escapeSequence() {
        char first = peek(0);
        if (ESCAPE_LETTERS.indexOf(first) >= 0) {
            position++;
            return ESCAPE_VALUES.charAt(ESCAPE_LETTERS.indexOf(first));
        }
        int start = position;
        while (isDigit(peek(0)) && position < start + 3) {
            position++;
        }
        int code =
                position == start
                        ? Integer.MAX_VALUE
                        : Integer.parseInt(source, start, position, 10);
        if (code > 0xFF) {
            throw new UnsupportedScript("has an unknown escape in a string");
        }
        return (char) code;
    }

    /**
     * Returns the number of equals signs in the long bracket, such as {@code [==[}, that opens at
     * the current position, or -1 if none opens here.
     */
    private int bracketLevel() {
        int level = 0;
        while (peek(0) == '[' && peek(level + 1) == '=') {
            level++;
        }
        return peek(0) == '[' && peek(level + 1) == '[' ? level : -1;
    }

    private String longString() {
        int level = bracketLevel();
        String closingBracket = "]" + "=".repeat(level) + "]";
        int start = position + closingBracket.length();
        int end = source.indexOf(closingBracket, start);
        if (end < 0) {
            throw new UnsupportedScript("has an unterminated long string or comment");
        }
        position = end + closingBracket.length();
        String text = source.substring(start, end).replaceAll("\r\n|\n\r|\r", "\n");
        return text.startsWith("\n") ? text.substring(1) : text;
    }

    private char peek(int offset) {
        return position + offset < source.length() ? source.charAt(position + offset) : '\0';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
    }
}
