/**
 * Distributed locks, semaphores, latches and elections on a raft-lock cluster.
 *
 * <h2>Getting started</h2>
 *
 * <p>An application builds one {@link RaftLockClient}, shares it between all its threads, and
 * closes it at the end. The client finds the leader, and keeps one session alive, to which all its
 * locks belong.
 *
 * <pre>{@code
 * try (RaftLockClient client = RaftLockClient.builder().endpoints("127.0.0.1:7401").build();
 *         LockGrant grant = client.lock("orders/42").acquire()) {
 *     orders.pay(42, grant.token());
 * }
 * }</pre>
 *
 * <p>{@link RaftLockClient.Builder} sets timeouts, {@link Credentials}, {@link TlsOptions} and
 * metrics.
 *
 * <h2>Holding a lock</h2>
 *
 * <p>A {@link DistributedLock} can be held by a thread, as a reentrant {@link
 * java.util.concurrent.locks.Lock}, or by a {@link LockGrant}, which any thread may release and
 * which can be acquired asynchronously. Waiters are served in arrival order. {@link AcquireOptions}
 * limit how long a hold lasts, cache a lock in the client, and choose an {@link UnavailablePolicy}
 * for outages. A {@link DetachedHold} passes a lock to another process.
 *
 * <h2>Other kinds</h2>
 *
 * <ul>
 *   <li>{@link DistributedReadWriteLock}: many readers or one writer
 *   <li>{@link DistributedSemaphore}: a number of permits
 *   <li>{@link DistributedLatch}: waits until a count reaches zero
 *   <li>{@link RaftLockClient#lockSet}: several locks, all or none
 *   <li>{@link StripedLock}: a fixed number of locks for any number of keys
 *   <li>{@link LeaderElection}: one leader among several {@linkplain Candidate candidates}
 * </ul>
 *
 * <h2>Losing a lock</h2>
 *
 * <p>A client that cannot reach the cluster, or is paused, for about the session's time to live
 * loses its locks. {@link LockGrant#isHeld}, {@link LockGrant#lost} and a {@link SessionListener}
 * report that, with a {@link LossReason}. A paused holder may still write before it notices. Each
 * grant therefore has a {@link FencingToken}, with which storage rejects earlier holders; {@link
 * io.raftlock.client.guard} does that for SQL databases and services.
 *
 * <h2>Failures</h2>
 *
 * <ul>
 *   <li>{@link LockRefusedException}: the call had no effect; its {@link RefusalCode} says why
 *   <li>{@link ClusterUnavailableException}: no leader responded in time, and nothing is held
 *   <li>{@link SessionExpiredException}: the session ended during the wait; call again
 *   <li>{@link OutcomeUnknownException}: the call may or may not have taken effect
 *   <li>{@link LockLostException}: the hold ended before it was released
 * </ul>
 *
 * <h2>Inspecting locks</h2>
 *
 * <p>{@link RaftLockClient#describe} and {@link RaftLockClient#details} ask who holds a lock and
 * who waits for it, and {@link RaftLockClient#validate} whether a token is still current.
 *
 * <p>Parameters and results are never null unless they are annotated as nullable. The packages
 * under {@code io.raftlock.client.internal} are not API, and may change in any release.
 */
@NullMarked
package io.raftlock.client;

import org.jspecify.annotations.NullMarked;
