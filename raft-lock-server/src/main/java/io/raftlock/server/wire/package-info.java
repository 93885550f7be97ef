/**
 * Sockets for the ports of peers and of clients. Any thread can write to a connection; only its
 * event loop reads. Also the request numbers on which the HTTP gateway and the leader agree.
 */
@NullMarked
package io.raftlock.server.wire;

import org.jspecify.annotations.NullMarked;
