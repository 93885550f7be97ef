package io.raftlock.protocol;

/**
 * How a hold shares its lock with others. Each lock has a number of permits, and a hold takes some
 * of them: a mutex has a single permit; a reader takes one permit of a read-write lock, and a
 * writer takes all.
 *
 * @param permits the permits that the hold takes
 * @param limit the lock's total number of permits; the same in all requests for one lock. For a
 *     semaphore, this is the total that the client declares. Resizing the semaphore overrides the
 *     declared total, so {@code permits} may exceed {@code limit}
 */
public record LockMode(Kind kind, int permits, int limit) {
    /** The maximum number of permits, which exceeds the number of holders of any lock. */
    public static final int MAX_PERMITS = 1_000_000;

    public static final LockMode MUTEX = new LockMode(Kind.MUTEX, 1, 1);
    public static final LockMode READ = new LockMode(Kind.READ_WRITE, 1, MAX_PERMITS);
    public static final LockMode WRITE = new LockMode(Kind.READ_WRITE, MAX_PERMITS, MAX_PERMITS);

    /**
     * Validates the mode.
     *
     * @throws IllegalArgumentException if the permits or the limit are invalid for the kind
     */
    public LockMode {
        boolean isValid =
                switch (kind) {
                    case MUTEX -> permits == 1 && limit == 1;
                    case READ_WRITE ->
                            (permits == 1 || permits == MAX_PERMITS) && limit == MAX_PERMITS;
                    case LATCH -> permits == 1 && limit > 0 && limit <= MAX_PERMITS;
                    case SEMAPHORE ->
                            permits > 0
                                    && permits <= MAX_PERMITS
                                    && limit > 0
                                    && limit <= MAX_PERMITS;
                };
        if (!isValid) {
            throw new IllegalArgumentException(
                    "invalid mode for a %s lock: %s of %s permits".formatted(kind, permits, limit));
        }
    }

    public static LockMode semaphore(int permits, int limit) {
        return new LockMode(Kind.SEMAPHORE, permits, limit);
    }

    public static LockMode latch(int count) {
        return new LockMode(Kind.LATCH, 1, count);
    }

    /** The kinds of lock, with their codes in the protocol and in logs. */
    public enum Kind {
        MUTEX(0),
        READ_WRITE(1),
        SEMAPHORE(2),
        /**
         * A latch, whose limit is its count. It blocks all waiters until the count reaches 0, and
         * then admits them all.
         */
        LATCH(3);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        public int code() {
            return code;
        }
    }
}
