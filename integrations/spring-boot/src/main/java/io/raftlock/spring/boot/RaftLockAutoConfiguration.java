package io.raftlock.spring.boot;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/** Auto-configuration of the client, and of methods with {@link Locked}. */
@AutoConfiguration
@Import({ClientConfiguration.class, DisabledConfiguration.class, RedissonConfiguration.class})
public class RaftLockAutoConfiguration {}
