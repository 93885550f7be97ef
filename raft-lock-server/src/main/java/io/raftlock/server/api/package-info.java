/**
 * The HTTP API: a gateway that speaks the client protocol to the leader with each caller's
 * credentials. It keeps no state that a retry at another node would need.
 */
@NullMarked
package io.raftlock.server.api;

import org.jspecify.annotations.NullMarked;
