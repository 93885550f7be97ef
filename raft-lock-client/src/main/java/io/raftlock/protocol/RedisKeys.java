package io.raftlock.protocol;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Maps Redis keys to lock names. The mapping must not change, because stored keys depend on it. */
public final class RedisKeys {
    private static final String BINARY_PREFIX = "redis-binary/";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private RedisKeys() {}

    /**
     * Returns the lock name for a key, given as one character per byte.
     *
     * @throws IllegalArgumentException if the name would be too long
     */
    public static LockName lockNameOf(int database, String key) {
        return new LockName((database == 0 ? "" : "redis-db" + database + "/") + text(key));
    }

    /**
     * Decodes a key from UTF-8. A key that is empty, is not valid UTF-8 or contains control
     * characters is escaped instead.
     */
    private static String text(String key) {
        try {
            String text = ExactText.decode(key.getBytes(StandardCharsets.ISO_8859_1));
            return text.isEmpty() || hasControlCharacter(text) ? escaped(key) : text;
        } catch (CharacterCodingException e) {
            return escaped(key);
        }
    }

    private static boolean hasControlCharacter(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isISOControl(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static String escaped(String key) {
        StringBuilder name = new StringBuilder(BINARY_PREFIX);
        for (int i = 0; i < key.length(); i++) {
            char next = key.charAt(i);
            if (next >= ' ' && next <= '~' && next != '%') {
                name.append(next);
            } else {
                name.append('%').append(HEX.toHexDigits((byte) next));
            }
        }
        return name.toString();
    }
}
