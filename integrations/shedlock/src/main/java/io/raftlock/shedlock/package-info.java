/** A ShedLock provider backed by a raft-lock cluster. */
@NullMarked
package io.raftlock.shedlock;

import org.jspecify.annotations.NullMarked;
