/**
 * The specification of an acquire, and the resulting hold: its token, its deadline, and its reuse
 * while cached.
 */
@NullMarked
package io.raftlock.client.internal.hold;

import org.jspecify.annotations.NullMarked;
