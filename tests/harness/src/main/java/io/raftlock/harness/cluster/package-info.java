/** Nodes as processes of this machine, and a client of their plain protocol. */
@NullMarked
package io.raftlock.harness.cluster;

import org.jspecify.annotations.NullMarked;
