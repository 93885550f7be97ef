/** Types shared by the Raft packages and the rest of the server. */
@NullMarked
package io.raftlock.server.raft;

import org.jspecify.annotations.NullMarked;
