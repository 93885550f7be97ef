package io.raftlock.server.redis;

import io.raftlock.protocol.ExactText;
import io.raftlock.protocol.LockName;

import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Maps the keys of a database to lock names. The mapping must not change, because stored keys
 * depend on it.
 */
record KeyNames(int database) {
    static final KeyNames DEFAULT = new KeyNames(0);

    /**
     * Refuses every key. Some clients carry on after a refused SELECT, and would otherwise take and
     * delete the locks of another database.
     */
    static final KeyNames NO_DATABASE = new KeyNames(-1);

    private static final String BINARY_PREFIX = "redis-binary/";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /**
     * Returns the lock name for a key.
     *
     * @throws Refusal if there is no database, or the name would be too long or is reserved
     */
    LockName lockNameOf(String key) {
        if (equals(NO_DATABASE)) {
            throw Refusal.byPolicy(
                    "this connection has no database, because its SELECT was refused: select one below redis.databases when connecting, or raise that setting on all nodes");
        }
        if (RedissonNames.isReceipt(key)) {
            throw Refusal.byPolicy(
                    "this key has the form of Redisson's unlock receipts, so it cannot name a lock: use another key");
        }
        if (RedissonNames.isTokenCounter(key)) {
            throw Refusal.byPolicy(
                    "getToken() and other uses of a fenced lock's counter could give a paused holder its successor's token: keep the token that lockAndGetToken or tryLockAndGetToken returns");
        }
        String prefix = database == 0 ? "" : "redis-db" + database + "/";
        try {
            return new LockName(prefix + text(key));
        } catch (IllegalArgumentException e) {
            throw Refusal.byPolicy(
                    "keys are lock names, with a prefix for their database and with binary bytes escaped, and "
                            + e.getMessage());
        }
    }

    /**
     * Decodes a key, given as one character per byte, from UTF-8. A key that is empty, is not valid
     * UTF-8 or contains control characters is escaped instead.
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
