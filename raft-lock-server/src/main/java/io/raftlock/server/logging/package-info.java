/** Log output that never makes a thread of the node wait. */
@NullMarked
package io.raftlock.server.logging;

import org.jspecify.annotations.NullMarked;
