/**
 * The transport between nodes: JRaft's {@code RaftRpcFactory} over Netty, instead of JRaft's
 * default, Bolt. Comments in this package call JRaft <i>the engine</i>.
 *
 * <p>Threading rules. JRaft connects to peers while it holds the node's write lock, and the event
 * loops that handle append requests and their responses wait for that lock. So a connect must never
 * wait for a thread that waits for the lock:
 *
 * <ol>
 *   <li>Inbound and outbound connections have separate event loops, and a connect needs no response
 *       from the peer's process: it is done when TCP is connected.
 *   <li>Each peer has its own outbound loop, which runs Raft code only to handle the response to an
 *       append request. At that time the connection is up, so connecting to that peer returns at
 *       once. Once it has released all locks, the loop may apply entries that the response has
 *       committed, and append the next ones.
 *   <li>Heartbeats have a connection and a loop of their own for each peer. Their responses commit
 *       nothing, so that loop never applies entries, and the leader keeps receiving its followers'
 *       responses while another loop is busy applying.
 *   <li>Callbacks for failures and timeouts of calls, and for new connections, run on other
 *       threads, never on the loop.
 *   <li>Threads write their calls and responses to the socket themselves and never block: the loop
 *       later writes any bytes that the socket cannot accept immediately.
 *   <li>All waits are limited by the connect timeout, so that breaking one of these rules cannot
 *       cause a permanent deadlock.
 * </ol>
 */
@NullMarked
package io.raftlock.server.raft.transport;

import org.jspecify.annotations.NullMarked;
