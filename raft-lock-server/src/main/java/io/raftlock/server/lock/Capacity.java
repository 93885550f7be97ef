package io.raftlock.server.lock;

/**
 * The limits that affect the outcome of commands. They must be equal on all nodes, so only tests
 * deviate from {@link #STANDARD}, and changing a standard limit requires a new log format.
 *
 * @param latches the maximum number of stored latches
 * @param semaphores the maximum number of resized semaphores
 * @param changesPerEntry the maximum total of grants to waiters and hold expiries in one log entry
 * @param stepsPerSearch how many holds and waits one deadlock search may visit
 * @param stepsPerEntry how many holds and waits all searches of one entry may visit together
 */
public record Capacity(
        int latches, int semaphores, int changesPerEntry, int stepsPerSearch, int stepsPerEntry) {
    public static final Capacity STANDARD = new Capacity(100_000, 100_000, 4_096, 50_000, 200_000);
}
