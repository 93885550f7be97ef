package io.raftlock.server.redis;

import java.util.ArrayList;
import java.util.List;

/**
 * Evaluates the bookkeeping of a release script, whose first key is the lock. The script may
 * publish to the lock's channel, and may store its result in a receipt so that a resent copy has no
 * effect.
 */
record ReleaseCalls(Branch branch, String lock) {
    /** Whether the release freed the lock. Each result has a receipt id of its own. */
    private static final List<String> RESULTS = List.of("1", "0");

    /** Hashing a name takes about as long as this many evaluation steps. */
    private static final int STEPS_PER_CALL = 100;

    static boolean isBookkeeping(String command, List<Object> arguments) {
        return arguments.size() > 1
                && arguments.get(1) instanceof String name
                && (command.equals("PUBLISH")
                        ? RedissonNames.isChannel(name)
                        : RedissonNames.isReceipt(name));
    }

    Object run(String command, List<Object> arguments) {
        branch.spendSteps(STEPS_PER_CALL + arguments.size());
        List<String> words = new ArrayList<>(arguments.size());
        arguments.forEach(argument -> words.add(LuaValues.text(argument)));
        int key = branch.key(lock);
        if (command.equals("PUBLISH")) {
            return publish(key, words);
        }
        String receipt = words.get(1);
        if (!RedissonNames.isReceiptOf(lock, receipt)
                || receipt.length() > LuaOperators.MAX_STRING_BYTES) {
            throw new UnsupportedScript("uses a receipt that is not one of its first key");
        }
        if (command.equals("GET") && words.size() == 2) {
            for (String result : RESULTS) {
                if (branch.hadReceipt(key, branch.receiptId(receipt, result))) {
                    return result;
                }
            }
            return false;
        }
        if (command.equals("SET")
                && words.size() == 5
                && RESULTS.contains(words.get(2))
                && words.get(3).equalsIgnoreCase("PX")
                && Words.integer(words.get(4)) > 0) {
            branch.keepReceipt(
                    key, branch.receiptId(receipt, words.get(2)), Words.integer(words.get(4)));
            return new LuaValues.Status(false, "OK");
        }
        throw new UnsupportedScript(
                "uses a receipt other than with GET, or with SET of 0 or 1 and PX");
    }

    /** Sends nothing, since each node notifies its own subscribers; see {@link LockChannels}. */
    private Object publish(int key, List<String> words) {
        Words.requireCount(words, 3, 3);
        if (!RedissonNames.isChannelOf(lock, words.get(1))
                || !branch.hasChanged(key)
                || branch.exists(key)) {
            throw new UnsupportedScript(
                    "publishes other than to the channel of a lock that it frees");
        }
        branch.publish();
        return 0.0;
    }
}
