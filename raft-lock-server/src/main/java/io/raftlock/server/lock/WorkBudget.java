package io.raftlock.server.lock;

/**
 * How much work is left for the entry that is being applied. Each command gets a small share even
 * if earlier ones have used it all, so that one client's crowd does not delay another's hand-off.
 */
final class WorkBudget {
    private static final int MIN_STEPS_PER_COMMAND = 64;

    private final Capacity capacity;
    private final Rules rules;
    private int changes;
    private int steps;

    WorkBudget(Capacity capacity, Rules rules) {
        this.capacity = capacity;
        this.rules = rules;
    }

    void beginEntry() {
        changes = capacity.changesPerEntry();
        steps = capacity.stepsPerEntry();
    }

    void beginCommand() {
        // Enough to expire one hold and grant one waiter.
        changes = Math.max(changes, 2);
        steps = Math.max(steps, MIN_STEPS_PER_COMMAND);
    }

    /** Returns how many more claims may be granted or expired. */
    int changesLeft() {
        return rules.boundsWorkPerEntry() ? Math.max(0, changes) : Integer.MAX_VALUE;
    }

    /** Counts a grant or an expiry of the claim. Returns false if there is no room for it. */
    boolean change(Claim claim) {
        return change(claim.lockCount());
    }

    /** Counts a change of so many locks. Returns false if there is no room for it. */
    boolean change(int lockCount) {
        if (changesLeft() == 0) {
            return false;
        }
        changes -= lockCount;
        return true;
    }

    /** Starts a search of the greatest length. */
    Search search() {
        return search(capacity.stepsPerSearch());
    }

    Search search(int mostSteps) {
        return new Search(mostSteps);
    }

    /** Whether the entry has room for a search of the greatest length. */
    boolean hasRoomForSearch() {
        return steps >= capacity.stepsPerSearch();
    }

    /** The steps of one search. They count against the entry too. */
    final class Search {
        private int left;

        private Search(int mostSteps) {
            left = mostSteps;
        }

        int stepsLeft() {
            return Math.min(left, steps);
        }

        /** Counts a step. Returns false if the search has to give up. */
        boolean step() {
            if (stepsLeft() == 0) {
                return false;
            }
            left--;
            steps--;
            return true;
        }
    }
}
