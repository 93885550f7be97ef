/** Programs, ports and files of this machine: waiting for them, and cleaning up. */
@NullMarked
package io.raftlock.harness.host;

import org.jspecify.annotations.NullMarked;
