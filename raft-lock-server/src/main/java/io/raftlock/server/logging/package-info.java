/** Asynchronous log output that never blocks the node's threads. */
@NullMarked
package io.raftlock.server.logging;

import org.jspecify.annotations.NullMarked;
