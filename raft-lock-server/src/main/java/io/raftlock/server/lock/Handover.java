package io.raftlock.server.lock;

import io.raftlock.protocol.Bytes;

import org.jspecify.annotations.Nullable;

/**
 * The state that is handed over when a hold becomes a reservation (a hold without a session), and
 * again when a session <i>takes up</i> that reservation by replacing it with a new hold.
 *
 * @param client the client that left the reservation, and whose quota it counts against
 * @param minEndMillis the end of the minimum hold time on the cluster clock; 0 for none
 * @param takenUp the reservation that the new hold replaced, kept so that cancelling the hold can
 *     restore it; null if this state belongs to a reservation
 * @param value the value if the reservation is a Redis key; otherwise null
 * @param count how often the holder of a reentrant Redis key has acquired it; otherwise 0
 */
public record Handover(
        String client,
        long minEndMillis,
        @Nullable Grant takenUp,
        @Nullable Bytes value,
        int count) {
    public Handover(String client, long minEndMillis, @Nullable Grant takenUp) {
        this(client, minEndMillis, takenUp, null, 0);
    }

    public static Handover ofKey(String client, Bytes value) {
        return new Handover(client, 0, null, value, 0);
    }

    public Handover withCount(int newCount) {
        return new Handover(client, minEndMillis, takenUp, value, newCount);
    }
}
