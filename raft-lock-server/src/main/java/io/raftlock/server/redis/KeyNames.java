package io.raftlock.server.redis;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.RedisKeys;

/**
 * Gives the keys of a database their {@linkplain RedisKeys lock names}, unless they are reserved.
 */
record KeyNames(int database) {
    static final KeyNames DEFAULT = new KeyNames(0);

    /**
     * Refuses every key. Some clients carry on after a refused SELECT, and would otherwise take and
     * delete the locks of another database.
     */
    static final KeyNames NO_DATABASE = new KeyNames(-1);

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

        try {
            return RedisKeys.lockNameOf(database, key);
        } catch (IllegalArgumentException e) {
            throw Refusal.byPolicy(
                    "keys are lock names, with a prefix for their database and with binary bytes escaped, and "
                            + e.getMessage());
        }
    }
}
