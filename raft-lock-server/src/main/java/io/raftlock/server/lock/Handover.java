package io.raftlock.server.lock;

import io.raftlock.protocol.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * The state that passes from a hold to its reservation, and on to the hold that takes it up.
 *
 * @param client the client that left the reservation, and whose quota it counts against
 * @param minEndMillis the end of the minimum hold on the cluster clock; 0 for none
 * @param takenUp the reservation that a hold has replaced, and that a cancel restores; null in a
 *     reservation
 * @param value the value if the reservation is a Redis key; otherwise null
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
