/** Thread creation for the node and the commands. */
@NullMarked
package io.raftlock.thread;

import org.jspecify.annotations.NullMarked;
