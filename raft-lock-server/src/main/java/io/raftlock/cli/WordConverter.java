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

    WordConverter(E[] constants, Function<E, String> word) {
        for (E each : constants) {
            byWord.put(word.apply(each), each);
        }
    }

    @Override
    public E convert(String text) {
        E found = byWord.get(text);
        if (found == null) {
            throw new TypeConversionException(
                    "found %s, expected one of %s"
                            .formatted(PrintableText.quoted(text), String.join(", ", this)));
        }
        return found;
    }

    @Override
    public Iterator<String> iterator() {
        return byWord.keySet().iterator();
    }
}
