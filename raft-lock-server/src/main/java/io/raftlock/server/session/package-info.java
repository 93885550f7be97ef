/**
 * Keep-alives, the expiry of sessions and holds, and the cluster clock. Only the leader measures
 * time, with its monotonic clock. It only proposes expiries; the log decides.
 */
@NullMarked
package io.raftlock.server.session;

import org.jspecify.annotations.NullMarked;
