/**
 * The history of holds, and the busiest locks. Internal, not public API.
 *
 * <p>Each node derives its history from the entries that it applies. The history is not replicated
 * state, and it never delays a lock operation. The apply thread fills the {@code EntryQueue};
 * everything else runs on the thread of {@link io.raftlock.server.history.LockHistory}:
 *
 * <ul>
 *   <li>{@code Admission} decides which holds are stored. {@code Recorder} writes those holds to
 *       the {@code HoldStore}, and records in {@code Gaps} what is missing from the history.
 *   <li>{@code ClockAnnouncer} and {@code WallClock} turn cluster times into wall-clock times.
 *   <li>{@code Search} and {@code BusyLocks} answer requests.
 * </ul>
 */
@NullMarked
package io.raftlock.server.history;

import org.jspecify.annotations.NullMarked;
