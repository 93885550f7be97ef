/**
 * Keep-alives, the expiry of sessions and holds, and the cluster clock. Only the leader measures
 * time, with its monotonic clock. The leader merely proposes an expiry; the state machine decides
 * whether it takes effect when the log entry is applied.
 */
@NullMarked
package io.raftlock.server.session;

import org.jspecify.annotations.NullMarked;
