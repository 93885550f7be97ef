package io.raftlock.server.lock;

/**
 * Limits the work done for one log entry, counted in <i>changes</i> (grants and expiries) and in
 * <i>steps</i> of wait-for graph searches. Each command gets a small share even if earlier ones
 * have exhausted the budget, so that a client with many claims does not keep another client's lock
 * from passing to its next waiter.
 */
final class WorkBudget {
    private static final int MIN_STEPS_PER_COMMAND = 64;

    private final Capacity capacity;
    private final Rules rules;
    private int remainingChanges;
    private int remainingEntrySteps;

    WorkBudget(Capacity capacity, Rules rules) {
        this.capacity = capacity;
        this.rules = rules;
    }

    void beginEntry() {
        remainingChanges = capacity.changesPerEntry();
        remainingEntrySteps = capacity.stepsPerEntry();
    }

    void beginCommand() {
        // Enough to expire one hold and grant one waiter.
        remainingChanges = Math.max(remainingChanges, 2);
        remainingEntrySteps = Math.max(remainingEntrySteps, MIN_STEPS_PER_COMMAND);
    }

    /** Returns how many more claims may be granted or expired. */
    int changesLeft() {
        return rules.isLegacy() ? Integer.MAX_VALUE : Math.max(0, remainingChanges);
    }

    /** Charges for a grant or expiry of the claim. Returns false if the budget is exhausted. */
    boolean tryCharge(Claim claim) {
        return tryCharge(claim.lockCount());
    }

    /**
     * Charges for a change to {@code lockCount} locks. Returns false if the budget is exhausted.
     */
    boolean tryCharge(int lockCount) {
        if (changesLeft() == 0) {
            return false;
        }
        remainingChanges -= lockCount;
        return true;
    }

    /** Starts a search with the maximum number of steps. */
    Search search() {
        return search(capacity.stepsPerSearch());
    }

    Search search(int maxSteps) {
        return new Search(maxSteps);
    }

    /** Whether the budget still covers a search with the maximum number of steps. */
    boolean hasRoomForSearch() {
        return remainingEntrySteps >= capacity.stepsPerSearch();
    }

    /** The steps of one search. They count against the entry's budget too. */
    final class Search {
        private int remainingSearchSteps;

        private Search(int maxSteps) {
            remainingSearchSteps = maxSteps;
        }

        int stepsLeft() {
            return Math.min(remainingSearchSteps, remainingEntrySteps);
        }

        /** Counts a step. Returns false if the search has to give up. */
        boolean step() {
            if (stepsLeft() == 0) {
                return false;
            }
            remainingSearchSteps--;
            remainingEntrySteps--;
            return true;
        }
    }
}
