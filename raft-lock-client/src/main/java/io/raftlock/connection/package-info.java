/**
 * The caller's end of a connection to a node, for the client, the command line and the HTTP
 * gateway. Not part of the API. {@code FrameChannel} moves frames, {@code Conversation} matches
 * answers to calls, and {@code Connection} combines the two in an API based on futures. Finding the
 * leader, timeouts and retries are left to each caller.
 */
@NullMarked
package io.raftlock.connection;

import org.jspecify.annotations.NullMarked;
