/** Redis programs: one through a failover of Redis and of raft-lock, and many that poll a key. */
@NullMarked
package io.raftlock.bench.redis;

import org.jspecify.annotations.NullMarked;
