/** Stall detection, and the rule for who should lead. See docs/internals/design-raft.md. */
@NullMarked
package io.raftlock.server.raft.progress;

import org.jspecify.annotations.NullMarked;
