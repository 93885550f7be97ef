package io.raftlock.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

import java.time.Duration;

/**
 * Settings of methods with {@link Locked}.
 *
 * @param maxWait How long a method waits for its lock if its annotation has neither maxWait nor
 *     skipIfTaken. Default: no limit.
 * @param order Order of the advice that acquires the lock. Default: inside retries, and outside
 *     transactions and caches.
 */
@ConfigurationProperties(LockedProperties.PREFIX)
record LockedProperties(@Nullable Duration maxWait, @Nullable Integer order) {
    static final String PREFIX = "raft-lock.locked";

    LockedProperties {
        if (maxWait != null && maxWait.isNegative()) {
            throw RaftLockProperties.invalid(
                    "locked.max-wait",
                    maxWait,
                    "the duration must not be negative; remove the property to wait without a"
                            + " limit");
        }
    }

    /** Binds the properties without a bean, because the advisor is created before most beans. */
    static LockedProperties of(Environment environment) {
        return Binder.get(environment).bindOrCreate(PREFIX, LockedProperties.class);
    }
}
