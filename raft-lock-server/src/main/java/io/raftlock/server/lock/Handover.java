package io.raftlock.server.lock;

import io.raftlock.protocol.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * What passes from a hold to its reservation, and on to the hold that takes it up.
 *
 * @param client that left the reservation, and whose quota it counts against
 * @param minEndMillis until when the lock stays taken at least, on the cluster clock; 0 for none
 * @param takenUp the reservation that a hold has replaced, and that a cancel restores; null in a
 *     reservation
 * @param value of a reservation that is a key of the Redis port; otherwise null
 */
public record Handover(
        String client, long minEndMillis, @Nullable Grant takenUp, @Nullable Bytes value) {
    public Handover(String client, long minEndMillis, @Nullable Grant takenUp) {
        this(client, minEndMillis, takenUp, null);
    }

    public static Handover ofKey(String client, Bytes value) {
        return new Handover(client, 0, null, value);
    }
}
