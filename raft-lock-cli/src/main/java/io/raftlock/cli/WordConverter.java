package io.raftlock.cli;

import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Converts command-line words to enum constants, and lists the words for help and completion. */
abstract class WordConverter<E> implements ITypeConverter<E>, Iterable<String> {
    private final Map<String, E> byWord = new LinkedHashMap<>();

    WordConverter(E[] constants, Function<E, String> toWord) {
        for (E constant : constants) {
            byWord.put(toWord.apply(constant), constant);
        }
    }

    @Override
    public E convert(String text) {
        E match = byWord.get(text);
        if (match == null) {
            throw new TypeConversionException(
                    "found %s, expected one of %s"
                            .formatted(PrintableText.quoted(text), String.join(", ", this)));
        }
        return match;
    }

    @Override
    public Iterator<String> iterator() {
        return byWord.keySet().iterator();
    }
}
