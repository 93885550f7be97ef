/**
 * Implements the API's locks, semaphores, latches and elections, and tracks each thread's reentrant
 * holds.
 */
@NullMarked
package io.raftlock.client.internal.locks;

import org.jspecify.annotations.NullMarked;
