package io.raftlock.server.redis;

import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ExactText;
import io.raftlock.protocol.KeyTransaction;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Locale;

/**
 * Parses and converts the <i>words</i> of a command: its name and arguments. A word is a binary
 * Redis string, stored with one character per byte. An invalid word causes a {@link Refusal}.
 */
final class Words {
    private static final int MAX_DIGITS = 18;
    private static final int MAX_EXCERPT_LENGTH = 40;

    private Words() {}

    static String upper(String word) {
        return word.toUpperCase(Locale.ROOT);
    }

    /** Checks the number of words, the command's name included. */
    static void requireCount(List<String> words, int min, int max) {
        if (words.size() < min || words.size() > max) {
            throw wrongCount(words);
        }
    }

    static Refusal wrongCount(List<String> words) {
        return new Refusal(
                "ERR wrong number of arguments for '%s' command"
                        .formatted(excerpt(words.get(0)).toLowerCase(Locale.ROOT)));
    }

    /** Whether the text has only ASCII digits from index {@code from} onward. */
    static boolean areDigits(String text, int from) {
        for (int i = from; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    /**
     * Parses an integer as Redis does, refusing a plus sign, leading zeros and negative zero.
     * Unlike Redis, this method accepts at most {@link #MAX_DIGITS} digits.
     */
    static long integer(String word) {
        int first = word.startsWith("-") ? 1 : 0;
        int digits = word.length() - first;
        if (digits < 1
                || digits > MAX_DIGITS
                || !areDigits(word, first)
                || (word.charAt(first) == '0' && word.length() > 1)) {
            throw new Refusal("ERR value is not an integer or out of range");
        }
        return Long.parseLong(word);
    }

    /**
     * Decodes UTF-8.
     *
     * @param description a description of the word, for the error message
     */
    static String decodeUtf8(String word, String description) {
        try {
            return ExactText.decode(word.getBytes(StandardCharsets.ISO_8859_1));
        } catch (CharacterCodingException binary) {
            throw new Refusal("ERR %s must be UTF-8 text, not binary".formatted(description));
        }
    }

    /** Converts a word to the bytes of a key's value, refusing a word that is too long. */
    static Bytes toValue(String word) {
        if (word.length() > KeyTransaction.MAX_VALUE_BYTES) {
            throw Refusal.byPolicy(
                    "a value may have at most %s bytes, but this one has %s: raft-lock keeps locks and is not a cache"
                            .formatted(KeyTransaction.MAX_VALUE_BYTES, word.length()));
        }
        return new Bytes(word.getBytes(StandardCharsets.ISO_8859_1));
    }

    static String fromBytes(Bytes value) {
        return new String(value.toArray(), StandardCharsets.ISO_8859_1);
    }

    /** Encodes text as UTF-8, with one character per byte. */
    static String encodeUtf8(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Returns the start of a word in printable ASCII, for an error message. */
    static String excerpt(String word) {
        return word.substring(0, Math.min(word.length(), MAX_EXCERPT_LENGTH))
                .replaceAll("[^ -~]", "?");
    }

    static byte[] sha1(String word) {
        try {
            return MessageDigest.getInstance("SHA-1")
                    .digest(word.getBytes(StandardCharsets.ISO_8859_1));
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-1", impossible);
        }
    }
}
