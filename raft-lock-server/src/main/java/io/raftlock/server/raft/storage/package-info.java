/** A node's persistent state: its log, vote and snapshots. */
@NullMarked
package io.raftlock.server.raft.storage;

import org.jspecify.annotations.NullMarked;
