/**
 * Moves the locks of a Redisson client to raft-lock. Start at {@link
 * io.raftlock.redisson.RedissonLocks}.
 */
@NullMarked
package io.raftlock.redisson;

import org.jspecify.annotations.NullMarked;
