/**
 * Queues whose events the publishing thread may handle itself.
 *
 * <p>Between its steps, the Raft engine has queues of the library {@code com.lmax:disruptor}, each
 * with a thread of its own. Waking a thread takes longer than most of the steps. So this module
 * replaces the library: it has those of its classes that the engine uses, implemented with {@link
 * io.raftlock.queue.EventQueue}. The build moves them to {@code io.raftlock.queue.disruptor} and
 * adds a copy of the engine that refers to them there, so an application can have the real library
 * too.
 */
@NullMarked
package io.raftlock.queue;

import org.jspecify.annotations.NullMarked;
