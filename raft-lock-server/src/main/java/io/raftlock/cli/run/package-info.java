/** Runs a command under a lock, and ends its processes before the lock can pass on. Linux only. */
@NullMarked
package io.raftlock.cli.run;

import org.jspecify.annotations.NullMarked;
