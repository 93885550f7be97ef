package io.raftlock.protocol;

/**
 * Selects holds from the lock history. A criterion that is empty or 0 matches every hold.
 *
 * @param name the name of the lock, or the prefix of the names
 * @param sinceMillis selects holds that had not ended by this epoch time
 * @param untilMillis selects holds that had begun by this epoch time
 * @param client selects holds whose client name, host or user name equals this value
 * @param token selects the hold that had this token, and the next hold of the same lock
 * @param isLostOnly selects only holds that were {@linkplain HoldRecord.Outcome#isLoss lost}
 */
public record HistoryQuery(
        String name,
        boolean isPrefix,
        long sinceMillis,
        long untilMillis,
        String client,
        long token,
        boolean isLostOnly) {

    public boolean matchesName(String lockName) {
        return isPrefix ? lockName.startsWith(name) : lockName.equals(name);
    }

    /**
     * Whether the query's token is unset, or is between {@code first} and {@code last} inclusive.
     */
    public boolean matchesTokens(long first, long last) {
        return token == 0 || (first <= token && token <= last);
    }

    /**
     * Whether the query selects the hold, whose times must be epoch times. An unknown time
     * satisfies any time criterion.
     */
    public boolean matches(HoldRecord hold) {
        // If the wall clock was set back during the hold, it ended "before" it began.
        long endedMillis = hold.endedMillis() == 0 ? Long.MAX_VALUE : hold.endedMillis();
        return matchesName(hold.name().value())
                && matchesTokens(hold.token(), hold.lastToken())
                && (!isLostOnly || hold.outcome().isLoss())
                && Math.max(hold.beganMillis(), endedMillis) >= sinceMillis
                && (untilMillis == 0 || Math.min(hold.beganMillis(), endedMillis) <= untilMillis)
                && (client.isEmpty()
                        || client.equals(hold.client().name())
                        || client.equals(hold.client().host())
                        || client.equals(hold.user()));
    }
}
