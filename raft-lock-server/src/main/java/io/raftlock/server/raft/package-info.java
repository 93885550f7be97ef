/**
 * Types shared by the Raft packages and the rest of the server. In these packages, <i>the
 * engine</i> is JRaft, the library that implements Raft.
 */
@NullMarked
package io.raftlock.server.raft;

import org.jspecify.annotations.NullMarked;
