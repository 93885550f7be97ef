/** Whether a node makes progress, and what follows if it does not: see docs/design.md. */
@NullMarked
package io.raftlock.server.raft.progress;

import org.jspecify.annotations.NullMarked;
