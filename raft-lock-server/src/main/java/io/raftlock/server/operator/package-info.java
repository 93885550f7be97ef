/** What a node tells operators about itself, and does for them, over the client protocol. */
@NullMarked
package io.raftlock.server.operator;

import org.jspecify.annotations.NullMarked;
