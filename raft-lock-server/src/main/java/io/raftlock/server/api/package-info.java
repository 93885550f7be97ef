/**
 * The HTTP API: a gateway that speaks the client protocol to the leader with each caller's
 * credentials. It keeps nothing that a retry at another node would miss.
 */
@NullMarked
package io.raftlock.server.api;

import org.jspecify.annotations.NullMarked;
