package io.raftlock.protocol;

import java.nio.ByteBuffer;

/**
 * The state of a Redis key, which {@code WATCH} compares to detect a change.
 *
 * @param token the token of the key, or 0 if the name is free or has another kind of holder
 * @param deadlineMillis the deadline of the key on the cluster clock, or 0
 */
public record KeyVersion(boolean exists, long token, long deadlineMillis) {

    /**
     * Returns a test that is true while the transaction's key at index {@code key} has this token
     * and deadline.
     */
    public KeyTransaction.Test toTest(int key) {
        Bytes bytes = new Bytes(ByteBuffer.allocate(Long.BYTES).putLong(token).array());
        return new KeyTransaction.Test(key, KeyTransaction.Check.VERSION_IS, bytes, deadlineMillis);
    }
}
