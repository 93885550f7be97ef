/**
 * The session: opens it, keeps it alive, watches its lease, and tracks what it waits for and holds.
 */
@NullMarked
package io.raftlock.client.internal.session;

import org.jspecify.annotations.NullMarked;
