package io.raftlock.spring.boot;

import static java.util.stream.Collectors.joining;

import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The name of a property or environment variable, compared by the rules of relaxed binding.
 *
 * @param text as it was written
 * @param elements in lower case without dashes, and with 0 for every index
 */
record PropertyName(String text, boolean isVariable, List<String> elements) {
    private static final String PREFIX = "raftlock";

    /** Words of other libraries, which are too far from ours for a comparison of letters. */
    private static final Map<String, String> SYNONYMS =
            Map.of("ssl", "tls", "ca", "authority", "cert", "certificate", "password", "secret");

    static PropertyName ofProperty(String text) {
        return new PropertyName(text, false, split(text, '.'));
    }

    static PropertyName ofVariable(String text) {
        return new PropertyName(text, true, split(text, '_'));
    }

    private static List<String> split(String text, char separator) {
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(text, separator);
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(at -> name.getElement(at, Form.UNIFORM))
                .map(element -> element.matches("\\d+") ? "0" : element.toLowerCase(Locale.ROOT))
                .toList();
    }

    /** Returns whether the name is below {@code raft-lock}, in any spelling that Spring accepts. */
    boolean isOurs() {
        return (elements.size() > 1 && elements.get(0).equals(PREFIX)) || isLegacyVariable();
    }

    /** Returns whether this is a variable with underscores for dashes, as in {@code RAFT_LOCK_}. */
    boolean isLegacyVariable() {
        return isVariable
                && elements.size() > 2
                && elements.subList(0, 2).equals(List.of("raft", "lock"));
    }

    boolean bindsTo(PropertyName known) {
        return elements.equals(
                isLegacyVariable() ? split(known.text.replace('-', '.'), '.') : known.elements);
    }

    boolean isBelow(PropertyName parent) {
        int depth = parent.elements.size();
        return elements.size() > depth && elements.subList(0, depth).equals(parent.elements);
    }

    boolean startsWithGroupOf(PropertyName known) {
        return known.elements.size() > 2 && letters().startsWith(known.elements.get(1));
    }

    boolean endsLike(PropertyName other) {
        return last().equals(other.last());
    }

    private String last() {
        return elements.get(elements.size() - 1);
    }

    boolean hasWord(String word) {
        return words().anyMatch(word::equals);
    }

    /** Returns the share of letters that both names have in the same order, from 0 to 1. */
    double similarity(PropertyName other) {
        String mine = letters();
        String theirs = other.letters();
        // One row of the table for the longest common subsequence.
        int[] common = new int[theirs.length() + 1];
        for (int i = 0; i < mine.length(); i++) {
            int[] previous = common.clone();
            for (int j = 0; j < theirs.length(); j++) {
                common[j + 1] =
                        mine.charAt(i) == theirs.charAt(j)
                                ? previous[j] + 1
                                : Math.max(previous[j + 1], common[j]);
            }
        }
        return 2.0 * common[theirs.length()] / (mine.length() + theirs.length());
    }

    /** Returns the name without its prefix and separators. */
    private String letters() {
        return words().collect(joining()).replaceFirst("^" + PREFIX, "");
    }

    private Stream<String> words() {
        return Stream.of(text.split("[^A-Za-z0-9]+|(?<=[a-z])(?=[A-Z])"))
                .map(word -> word.toLowerCase(Locale.ROOT))
                .map(word -> SYNONYMS.getOrDefault(word, word));
    }

    /** Returns the environment variable for this property. */
    String asVariable() {
        return String.join("_", elements).toUpperCase(Locale.ROOT);
    }

    /** Returns the name for a log. With a wrong separator, as in {@code a:b}, it has a value. */
    @Override
    public String toString() {
        return text.replaceFirst("(?s)([^\\w.\\[\\]-]).+", "$1...");
    }
}
