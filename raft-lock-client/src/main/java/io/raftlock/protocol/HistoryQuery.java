package io.raftlock.protocol;

/**
 * Selects holds from the history. An empty text or 0 matches all. Internal, not public API.
 *
 * @param name of the lock, or the prefix of the names
 * @param sinceMillis holds that had not ended by then, since the epoch
 * @param untilMillis holds that had begun by then, since the epoch
 * @param client the name of a client, its host or its user
 * @param token the hold that had this token, and the next one of its lock
 */
public record HistoryQuery(
        String name,
        boolean isPrefix,
        long sinceMillis,
        long untilMillis,
        String client,
        long token,
        boolean isLostOnly) {

    public boolean matchesName(String lock) {
        return isPrefix ? lock.startsWith(name) : lock.equals(name);
    }

    public boolean matchesTokens(long first, long last) {
        return token == 0 || (first <= token && token <= last);
    }

    /** Whether a hold with wall-clock times is selected. An unknown time excludes no hold. */
    public boolean matches(HoldRecord hold) {
        return matchesName(hold.name().value())
                && matchesTokens(hold.token(), hold.lastToken())
                && (!isLostOnly || hold.outcome().isLoss())
                && (hold.endedMillis() == 0 || hold.endedMillis() >= sinceMillis)
                && (untilMillis == 0 || hold.beganMillis() <= untilMillis)
                && (client.isEmpty()
                        || client.equals(hold.client().name())
                        || client.equals(hold.client().host())
                        || client.equals(hold.user()));
    }
}
