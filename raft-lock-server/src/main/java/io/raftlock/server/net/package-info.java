/**
 * The front end, which accepts client connections, serves their requests, and sends them
 * <i>pushes</i>: unsolicited messages, such as the grant of a lock to a waiter.
 */
@NullMarked
package io.raftlock.server.net;

import org.jspecify.annotations.NullMarked;
