/**
 * Classes that open the client's session, keep it alive, monitor its lease, and track its pending
 * acquires and holds.
 */
@NullMarked
package io.raftlock.client.internal.session;

import org.jspecify.annotations.NullMarked;
