/**
 * The kinds of lock as applications see them, elections, and threads as owners of reentrant holds.
 */
@NullMarked
package io.raftlock.client.internal.locks;

import org.jspecify.annotations.NullMarked;
