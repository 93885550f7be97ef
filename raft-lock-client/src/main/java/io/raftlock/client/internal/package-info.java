/**
 * The client's implementation, which is not API. This package puts the parts together and closes
 * them. Each subpackage depends only on those listed after it:
 *
 * <ol>
 *   <li>{@code locks}: the kinds of lock, elections, and threads as owners
 *   <li>{@code calls}: passing calls from the caller's thread to the event loop, and results back
 *   <li>{@code session}: one session, its lease, and what it waits for and holds
 *   <li>{@code request}: requests that take effect once, however often they are sent
 *   <li>{@code hold}: one hold, and when it ends
 *   <li>{@code bridge}: the settings, exceptions and values that pass to and from the API
 *   <li>{@code link}: finding the leader and staying connected
 *   <li>{@code base}: the loop, callback threads, and values that the API itself uses
 * </ol>
 *
 * <p>Throughout, <i>the loop</i> is the client's {@linkplain io.raftlock.client.internal.base.Loop
 * event loop}.
 */
@NullMarked
package io.raftlock.client.internal;

import org.jspecify.annotations.NullMarked;
