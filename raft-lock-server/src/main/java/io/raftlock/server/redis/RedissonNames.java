package io.raftlock.server.redis;

import java.util.List;

/**
 * The names that Redisson derives from the key of a lock: a prefix, followed by the key in braces.
 * A key that contains an opening brace gets no further ones.
 */
final class RedissonNames {
    private static final String CHANNEL = "redisson_lock__channel:";
    private static final String RECEIPT = "redisson_unlock_latch:";
    private static final String TOKEN_COUNTER = "redisson_lock_token:";

    private RedissonNames() {}

    static boolean isChannel(String word) {
        return word.startsWith(CHANNEL) && word.contains("{");
    }

    static boolean isChannelOf(String key, String word) {
        return word.equals(CHANNEL + withBraces(key));
    }

    /** Returns the keys that share a channel, the likelier one first. */
    static List<String> keysOfChannel(String channel) {
        String rest = channel.substring(CHANNEL.length());
        return rest.lastIndexOf('{') == 0 && rest.endsWith("}")
                ? List.of(rest.substring(1, rest.length() - 1), rest)
                : List.of(rest);
    }

    static boolean isReceipt(String word) {
        return word.startsWith(RECEIPT) && word.contains("{");
    }

    static boolean isReceiptOf(String key, String word) {
        return word.startsWith(RECEIPT + withBraces(key) + ":");
    }

    static boolean isTokenCounter(String word) {
        return word.startsWith(TOKEN_COUNTER) && word.contains("{");
    }

    static boolean isTokenCounterOf(String key, String word) {
        return isTokenCounter(word) && word.equals(TOKEN_COUNTER + withBraces(key));
    }

    private static String withBraces(String key) {
        return key.contains("{") ? key : "{" + key + "}";
    }
}
