/**
 * The loop that owns a client's state, the threads that run user code, and values that the API
 * itself uses. Does not depend on the API.
 */
@NullMarked
package io.raftlock.client.internal.base;

import org.jspecify.annotations.NullMarked;
