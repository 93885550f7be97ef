/** Assembles a node from its parts. {@link io.raftlock.server.RaftLockServer} starts one. */
@NullMarked
package io.raftlock.server;

import org.jspecify.annotations.NullMarked;
