package io.raftlock.chaos.checker;

/**
 * How often Redis clients and Java clients were in each other's way.
 *
 * @param redisBlocked attempts to set a key that found the lock held by a Java client
 * @param javaBlocked acquires of Java clients that found a key
 */
public record KeyContention(long redisBlocked, long javaBlocked) {
    /** Counts them for a run. */
    public static KeyContention of(Evidence evidence) {
        return new KeyContention(
                KeyReplyCheck.blockedByJava(evidence), evidence.ledger().blockedByKeys());
    }
}
