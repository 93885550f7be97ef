/** Nodes that run inside an application. Start with {@link io.raftlock.embedded.EmbeddedNode}. */
@NullMarked
package io.raftlock.embedded;

import org.jspecify.annotations.NullMarked;
