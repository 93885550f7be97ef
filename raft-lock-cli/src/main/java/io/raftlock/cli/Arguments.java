package io.raftlock.cli;

import io.raftlock.server.config.ConfigText;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.io.File;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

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

    /** Accepts text that names nothing, or that the launcher shell passes on byte for byte. */
    static final class FreeText implements ITypeConverter<String> {
        @Override
        public String convert(String argument) {
            return argument;
        }
    }
}
