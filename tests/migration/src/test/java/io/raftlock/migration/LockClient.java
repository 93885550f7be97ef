package io.raftlock.migration;

import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Lazy;
import org.springframework.stereotype.Component;

@Component
@Lazy // connects only if another bean needs it
class LockClient implements AutoCloseable {
    final RedissonClient redisson;

    LockClient(@Value("${locks.nodes}") String... nodes) {
        Config config = new Config();
        config.useSentinelServers()
                .setMasterName("raft-lock")
                .addSentinelAddress(nodes)
                .setMasterConnectionMinimumIdleSize(2)
                .setSlaveConnectionMinimumIdleSize(1);
        redisson = Redisson.create(config);
    }

    @Override
    public void close() {
        redisson.shutdown();
    }
}
