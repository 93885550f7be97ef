/**
 * Guards that check fencing tokens where the data is stored. Storage that uses a guard rejects the
 * writes of a holder that has lost its lock and does not know it yet.
 */
@NullMarked
package io.raftlock.client.guard;

import org.jspecify.annotations.NullMarked;
