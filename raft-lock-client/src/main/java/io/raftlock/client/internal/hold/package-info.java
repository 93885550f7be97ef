/**
 * What is asked for, and the hold that results: its token, its deadline, and its reuse while
 * cached.
 */
@NullMarked
package io.raftlock.client.internal.hold;

import org.jspecify.annotations.NullMarked;
