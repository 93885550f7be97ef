package io.raftlock.migration;

import org.redisson.api.RLock;
import org.redisson.api.RScript;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;

import java.util.Collections;

final class RedissonTokens {
    /** Returns the fencing token of a lock that the current thread holds. */
    static long of(RedissonClient redisson, RLock lock) {
        RScript script = redisson.getScript(StringCodec.INSTANCE);
        Long token =
                script.eval(
                        RScript.Mode.READ_WRITE,
                        "return redis.call('raftlock.token', KEYS[1], ARGV[1])",
                        RScript.ReturnType.VALUE,
                        Collections.singletonList(lock.getName()),
                        redisson.getId() + ":" + Thread.currentThread().threadId());
        if (token == null) {
            throw new IllegalMonitorStateException(lock.getName() + " is not held");
        }
        return token;
    }
}
