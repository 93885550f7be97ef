package io.raftlock.protocol;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.MalformedInputException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Converts text to UTF-8 and back without loss. The conversions in {@link String} silently replace
 * malformed input; {@code CharsetEncoder} and {@code CharsetDecoder} can report it, but are several
 * times slower for a lock name.
 */
public final class ExactText {
    /** The character that the {@link String} constructor substitutes for malformed bytes. */
    private static final char REPLACEMENT = '\uFFFD';

    private ExactText() {}

    /**
     * Returns the text as bytes.
     *
     * @throws CharacterCodingException if the text has an unpaired surrogate
     */
    public static byte[] encode(String text) throws CharacterCodingException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (hasSurrogate(text) && !new String(bytes, StandardCharsets.UTF_8).equals(text)) {
            throw new MalformedInputException(text.length());
        }
        return bytes;
    }

    /**
     * Returns the text that the bytes encode.
     *
     * @throws CharacterCodingException if they are not well-formed UTF-8
     */
    public static String decode(byte[] bytes) throws CharacterCodingException {
        if (bytes.length == 0) {
            return "";
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) >= 0
                && !Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)) {
            throw new MalformedInputException(bytes.length);
        }
        return text;
    }

    private static boolean hasSurrogate(String text) {
        for (int index = 0; index < text.length(); index++) {
            if (Character.isSurrogate(text.charAt(index))) {
                return true;
            }
        }
        return false;
    }
}
