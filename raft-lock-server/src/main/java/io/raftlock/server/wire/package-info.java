/**
 * Socket handling shared by the peer and client ports. Any thread can write to a connection; only
 * its event loop reads. Also defines the request numbers on which the HTTP gateway and the leader
 * agree.
 */
@NullMarked
package io.raftlock.server.wire;

import org.jspecify.annotations.NullMarked;
