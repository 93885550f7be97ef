/**
 * The lock state machine: a pure function of the log. Nothing here uses a clock, randomness,
 * threads, I/O or configuration; whatever a decision needs is in the command.
 *
 * <p>A <i>claim</i> is an acquire that is queued (a <i>wait</i>) or granted (a <i>hold</i>). A
 * <i>reservation</i> is a hold without a session. A <i>set</i> is a claim for several locks at
 * once. A <i>cached</i> hold is one that a client keeps between uses, until the cluster
 * <i>recalls</i> it. A <i>stamp</i> is the time that the leader writes into an entry, and the
 * <i>cluster clock</i> is the highest stamp applied. The <i>terms</i> of an acquire are its
 * options, and are unrelated to Raft terms.
 *
 * <h2>Applying the log</h2>
 *
 * <ul>
 *   <li>{@link LockStateMachine} applies an {@link Entry} and dispatches each {@link Command}.
 *       Start here.
 *   <li>{@link Applied} is the result: an {@link Outcome} per command, and {@link Notice}s for the
 *       affected sessions.
 *   <li>{@link LogPosition} and {@link Epoch} determine fencing tokens and ids.
 *   <li>{@link WorkBudget} and {@link Capacity} bound the work per entry; {@link Deferred} carries
 *       the rest over.
 *   <li>{@link Invariant} stops a node whose state is inconsistent.
 * </ul>
 *
 * <h2>Acquiring and releasing</h2>
 *
 * <ul>
 *   <li>{@link LockCommands} applies lock requests. {@link RequestBounds} validates them, and
 *       {@link Availability} decides whether they can be granted.
 *   <li>{@link Claims} grants and ends holds and waits. Its values are {@link Owner}, {@link Claim}
 *       and {@link Grant}.
 *   <li>{@link HoldDeadlines} and {@link AwaitedDeadlines} find the holds that have reached their
 *       time limit.
 *   <li>{@link Tickets} fix the token of a waiter, so that the leader can hand a lock over early.
 * </ul>
 *
 * <h2>The lock table</h2>
 *
 * <ul>
 *   <li>{@link Locks} is the table, and {@link Lock} has the admission rules of one lock.
 *   <li>{@link FairQueue} and {@link LargeRequests} keep a lock's waiters; {@link SharedHolds} and
 *       {@link HoldIndex} keep its holds.
 *   <li>{@link LockChunks}, {@link LockChunk} and {@link LocksView} share the table with snapshots.
 *   <li>{@link LockTotals} and {@link QueueLengths} keep counts across all locks.
 * </ul>
 *
 * <h2>Sessions</h2>
 *
 * <ul>
 *   <li>{@link SessionCommands} opens, checkpoints and ends them.
 *   <li>{@link SessionEndings} ends them for an operator, once their clients have stopped.
 *   <li>{@link Sessions}, {@link Session} and {@link HoldsByOwner} keep their state.
 *   <li>{@link AnsweredRequests} deduplicates retries.
 * </ul>
 *
 * <h2>Deadlocks and lock sets</h2>
 *
 * <ul>
 *   <li>{@link Waits} refuses waits that could never end. {@link Deadlocks} searches the {@link
 *       BlockedOwners}, and {@link DeadlockText} writes the message.
 *   <li>{@link SetPassing} lets a request bypass ("pass") a set that is waiting for the requester,
 *       using {@link SetQueues} and {@link WaitWalk}.
 *   <li>{@link SetRounds} keeps bypasses from starving the set, with a {@link SetPass} per set in
 *       {@link SetPasses}.
 * </ul>
 *
 * <h2>Cached locks and forced release</h2>
 *
 * <ul>
 *   <li>{@link Recalls} issues {@link SpareTokens}, recalls cached locks and applies forced
 *       releases.
 *   <li>{@link SessionRecalls} keeps each {@link Recall}, so that any leader can repeat it.
 * </ul>
 *
 * <h2>State that outlives a session</h2>
 *
 * <ul>
 *   <li>Reservations: {@link ReservationCommands} and {@link Handover}.
 *   <li>Redis keys: {@link KeyCommands}, {@link KeyReads} and {@link KeyLimits}.
 *   <li>Latches and resized semaphores: {@link StoredCommands}, with the tables {@link Latches} and
 *       {@link SemaphoreLimits}. {@link TableShares} and {@link EvictionOrder} divide their
 *       capacity among clients.
 *   <li>{@link StoredIndex} lists and counts each of these as a {@link StoredEntry}.
 * </ul>
 *
 * <h2>Administration</h2>
 *
 * <ul>
 *   <li>Users and rights: {@link Access} and {@link User}.
 *   <li>Quotas: {@link Quotas} checks the {@link Usage} in {@link ClientUsage} and {@link
 *       PrefixUsage} against the {@link QuotaTable}.
 *   <li>Heap usage: {@link Footprint}.
 *   <li>Cluster members: {@link Membership}, {@link MemberRecord} and {@link MembershipStep}.
 * </ul>
 *
 * <h2>Reading the state</h2>
 *
 * <ul>
 *   <li>Listings: {@link Inventory} and {@link LockScan}.
 *   <li>The oldest hold and wait: {@link AgeScan}.
 *   <li>Individual requests: {@link SessionRequests} and {@link ClaimState}.
 *   <li>Hold history: {@link HoldReports} and {@link HoldObserver}.
 * </ul>
 *
 * <h2>Snapshots and older formats</h2>
 *
 * <ul>
 *   <li>{@link Snapshot} is the whole state, including each {@link SessionRecord}, {@link
 *       LockRecord}, {@link LatchRecord} and {@link SemaphoreLimit}. The package {@code
 *       io.raftlock.server.format} encodes it.
 *   <li>{@link Survivors} selects what a restore from a backup keeps.
 *   <li>{@link Rules} lists every decision that differs between formats. Changing what a command
 *       decides requires a new format and a method there.
 *   <li>{@link LegacyDeadlocks}, {@link LegacySetPasses} and {@link Format6Migration} keep old logs
 *       replayable.
 * </ul>
 */
@NullMarked
package io.raftlock.server.lock;

import org.jspecify.annotations.NullMarked;
