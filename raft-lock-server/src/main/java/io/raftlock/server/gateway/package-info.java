/** Links to the leader on behalf of callers, shared by the HTTP API and the Redis port. */
@NullMarked
package io.raftlock.server.gateway;

import org.jspecify.annotations.NullMarked;
