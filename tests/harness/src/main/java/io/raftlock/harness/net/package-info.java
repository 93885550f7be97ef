/** Hosts that are network namespaces of this machine. */
@NullMarked
package io.raftlock.harness.net;

import org.jspecify.annotations.NullMarked;
