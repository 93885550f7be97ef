/**
 * Carries the requests of many clients over one link between two nodes. {@code RelayLink} shares
 * the link among streams. It knows neither the client protocol nor sockets, so the simulation runs
 * it too.
 */
@NullMarked
package io.raftlock.server.relay;

import org.jspecify.annotations.NullMarked;
