/**
 * Carries calls from the application's threads to the loop, decides who serves them, and brings the
 * results back.
 */
@NullMarked
package io.raftlock.client.internal.calls;

import org.jspecify.annotations.NullMarked;
