/**
 * Runs a command under a lock, and terminates its processes before another owner can acquire the
 * lock. Linux only.
 */
@NullMarked
package io.raftlock.cli.run;

import org.jspecify.annotations.NullMarked;
