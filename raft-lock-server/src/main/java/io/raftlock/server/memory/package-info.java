/** A node for tests: the real front end and state machine on an in-memory log. */
@NullMarked
package io.raftlock.server.memory;

import org.jspecify.annotations.NullMarked;
