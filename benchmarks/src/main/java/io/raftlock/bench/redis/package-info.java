/**
 * Redis programs on Redis and on raft-lock: their rates, their polling, and how they fare in
 * faults.
 */
@NullMarked
package io.raftlock.bench.redis;

import org.jspecify.annotations.NullMarked;
