package io.raftlock.consumer;

import io.raftlock.harness.host.SourceTree;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Reads the pages and poms of this project. */
final class Checkout {
    static final Path ROOT = SourceTree.root();

    private Checkout() {}

    /** Returns the first element of that name in the top pom, such as a property. */
    static String pomValue(String name) {
        return elements(ROOT.resolve("pom.xml"), name).get(0);
    }

    /** Returns the text of all elements of that name that have no children. */
    static List<String> elements(Path pom, String name) {
        return matches("<" + Pattern.quote(name) + ">([^<]*)</", read(pom));
    }

    /**
     * Returns the first code block of a language.
     *
     * @param page a path, optionally followed by {@code #} and the heading to start at
     * @param language {@code plain} for a block without one
     */
    static String codeBlock(String page, String language) {
        String[] parts = page.split("#", 2);
        String text = read(ROOT.resolve(parts[0]));
        int start = parts.length == 1 ? 0 : text.indexOf("# " + parts[1] + "\n");
        if (start < 0) {
            throw new IllegalArgumentException("there is no heading " + page);
        }
        String wanted = language.equals("plain") ? "" : language;
        return Pattern.compile("(?ms)^```(\\w*)\n(.*?)\n```$")
                .matcher(text.substring(start))
                .results()
                .filter(block -> block.group(1).equals(wanted))
                .map(block -> block.group(2))
                .findFirst()
                .orElseThrow(
                        () ->
                                new IllegalArgumentException(
                                        page + " has no " + language + " block"));
    }

    /** Returns the first group of each match. */
    static List<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
