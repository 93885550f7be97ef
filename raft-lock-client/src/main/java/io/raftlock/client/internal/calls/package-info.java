/**
 * Passes calls from application threads to the client's event loop ("the loop"), routes them to the
 * cache, the cluster or a local fallback, and delivers their results.
 */
@NullMarked
package io.raftlock.client.internal.calls;

import org.jspecify.annotations.NullMarked;
