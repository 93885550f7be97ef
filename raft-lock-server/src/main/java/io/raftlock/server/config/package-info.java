/**
 * The configuration of a node, from a file, the environment or an application. {@code ConfigKeys}
 * declares every key.
 */
@NullMarked
package io.raftlock.server.config;

import org.jspecify.annotations.NullMarked;
