/** Stall detection, and the handover of leadership by a stalled leader. See docs/design-raft.md. */
@NullMarked
package io.raftlock.server.raft.progress;

import org.jspecify.annotations.NullMarked;
