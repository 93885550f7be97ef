/**
 * The Redis port: a gateway that turns lock commands and lock scripts into transactions of the
 * client protocol. A single thread owns all of the gateway's state.
 *
 * <p>Redis strings are bytes. Here they are {@link String}s with one character for each byte.
 */
@NullMarked
package io.raftlock.server.redis;

import org.jspecify.annotations.NullMarked;
