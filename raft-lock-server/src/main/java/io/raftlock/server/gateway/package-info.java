/** What the HTTP API and the Redis port share: links to the leader, in a caller's name. */
@NullMarked
package io.raftlock.server.gateway;

import org.jspecify.annotations.NullMarked;
