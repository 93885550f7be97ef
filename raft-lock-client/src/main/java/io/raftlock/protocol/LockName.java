package io.raftlock.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * The name of a lock: 1 to 512 bytes of UTF-8 without control characters. Names are compared
 * without normalization: two encodings of one accented letter are two names.
 *
 * <p>Names are {@link Comparable} so that hash maps stay fast even if clients choose thousands of
 * names with the same hash code.
 */
public record LockName(String value) implements Comparable<LockName> {
    private static final int MAX_BYTES_PER_CHAR = 3;

    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if the name is empty or too long, or contains a control
     *     character or an unpaired surrogate
     */
    public LockName {
        if (value.isEmpty()) {
            throw new IllegalArgumentException("a lock name must have at least one character");
        }
        // Checked before encoding, so that a name of many megabytes is refused cheaply.
        if (value.length() > ProtocolLimits.MAX_NAME_BYTES) {
            throw new IllegalArgumentException(tooLongMessage(value.length() + " characters"));
        }
        int index = 0;
        while (index < value.length()) {
            int codePoint = value.codePointAt(index);
            checkCodePoint(codePoint, index);
            index += Character.charCount(codePoint);
        }
        if (value.length() > ProtocolLimits.MAX_NAME_BYTES / MAX_BYTES_PER_CHAR) {
            checkLength(value.getBytes(StandardCharsets.UTF_8).length);
        }
    }

    private static void checkCodePoint(int codePoint, int index) {
        if (Character.isISOControl(codePoint)) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "a lock name must not contain control characters, but this one has U+%04X at %s",
                            codePoint,
                            index));
        }
        if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
            throw new IllegalArgumentException(
                    "a lock name must be well-formed text, but this one has an unpaired surrogate at "
                            + index);
        }
    }

    private static void checkLength(int bytes) {
        if (bytes > ProtocolLimits.MAX_NAME_BYTES) {
            throw new IllegalArgumentException(tooLongMessage(bytes + " bytes"));
        }
    }

    private static String tooLongMessage(String length) {
        return "a lock name must be at most %s bytes of UTF-8, but this one has %s"
                .formatted(ProtocolLimits.MAX_NAME_BYTES, length);
    }

    @Override
    public int compareTo(LockName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
