/** The connections over which the HTTP API and the Redis port forward requests to the leader. */
@NullMarked
package io.raftlock.server.gateway;

import org.jspecify.annotations.NullMarked;
