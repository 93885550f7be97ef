package io.raftlock.protocol;

/**
 * A latch, resized semaphore or reservation in a listing. No session owns these.
 *
 * @param client the client whose quota this entry counts against; empty if unknown
 * @param count the initial count of a latch, or the permits of a semaphore
 * @param remaining the current count of a latch
 * @param deadlineMillis when the cluster deletes this entry, on the cluster clock; 0 for never
 */
public record StoredSummary(
        LockName name, Kind kind, String client, int count, int remaining, long deadlineMillis) {

    /** What is stored. The codes are part of the protocol. */
    public enum Kind {
        LATCH(1),
        /** A semaphore whose number of permits was set by a resize. */
        SEMAPHORE(2),
        /**
         * A mutex that stays unavailable without a holder, because its hold was detached or its
         * minimum hold time has not passed.
         */
        RESERVATION(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        int code() {
            return code;
        }
    }
}
