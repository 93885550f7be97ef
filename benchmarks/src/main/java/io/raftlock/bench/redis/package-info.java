/** The demonstration of one Redis program through a failover of Redis and of raft-lock. */
@NullMarked
package io.raftlock.bench.redis;

import org.jspecify.annotations.NullMarked;
