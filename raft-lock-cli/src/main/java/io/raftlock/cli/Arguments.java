package io.raftlock.cli;

import io.raftlock.io.HostPort;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.config.ConfigText;
import io.raftlock.server.config.DurationText;
import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Expands and checks arguments. The launcher starts the JVM in a UTF-8 locale, where it replaces
 * each invalid byte with U+FFFD.
 */
final class Arguments {
    private Arguments() {}

    /**
     * Replaces each {@code @FILE} by the arguments in that file, with picocli's syntax. Picocli
     * itself would read without a limit, and make a byte order mark a part of a lock's name.
     */
    static String[] expandFiles(String... arguments) throws IOException {
        List<String> expanded = new ArrayList<>();
        for (String argument : arguments) {
            expand(argument, expanded, new HashSet<>());
        }
        return expanded.toArray(String[]::new);
    }

    private static void expand(String argument, List<String> expanded, Set<String> visited)
            throws IOException {
        if (argument.startsWith("@@")) {
            expanded.add(argument.substring(1));
        } else if (!argument.matches("(?s)@.+") || !new File(argument.substring(1)).exists()) {
            expanded.add(argument);
        } else if (visited.add(argument)) {
            StreamTokenizer words =
                    new StreamTokenizer(
                            new StringReader(ConfigText.read(Path.of(argument.substring(1)))));
            words.resetSyntax();
            words.wordChars(' ' + 1, 255);
            words.whitespaceChars(0, ' ');
            words.quoteChar('"');
            words.quoteChar('\'');
            words.commentChar('#');
            while (words.nextToken() != StreamTokenizer.TT_EOF) {
                expand(words.sval, expanded, visited);
            }
        }
    }

    /** Refuses an argument with replaced bytes, which could name another lock or file. */
    static String requireUtf8(String argument) {
        if (argument.indexOf('\uFFFD') >= 0) {
            throw new TypeConversionException(
                    "found bytes that are not UTF-8: arguments are read as UTF-8 whatever LANG and LC_ALL say, so convert it, for example with iconv");
        }
        return argument;
    }

    /** Parses a duration such as {@code 30s}. */
    static Duration duration(String text) {
        return parse(text, DurationText::parse);
    }

    static HostPort address(String text) {
        return parse(text.strip(), HostPort::parse);
    }

    /** Parses a session id in the hexadecimal form in which commands print it. */
    static SessionId sessionId(String text) {
        try {
            return new SessionId(Long.parseUnsignedLong(text, 16));
        } catch (NumberFormatException invalid) {
            throw new TypeConversionException(
                    "found %s, expected an id such as 7f000: \"raft-lock sessions\" lists them"
                            .formatted(PrintableText.quoted(text)));
        }
    }

    /** Applies a parser, and reports its {@link IllegalArgumentException} as a usage error. */
    static <T> T parse(String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException invalid) {
            throw new TypeConversionException(invalid.getMessage());
        }
    }

    /** Accepts text that names nothing, or that the launcher shell passes on byte for byte. */
    static final class FreeText implements ITypeConverter<String> {
        @Override
        public String convert(String argument) {
            return argument;
        }
    }
}
