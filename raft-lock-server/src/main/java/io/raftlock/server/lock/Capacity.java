package io.raftlock.server.lock;

/**
 * The bounds that decide what a command does. All nodes must have the same, so only tests use other
 * values than {@link #STANDARD}, and changing those takes a new format.
 *
 * @param latches how many latches are kept
 * @param semaphores how many resized semaphores are kept
 * @param changesPerEntry how many waiters are granted and holds expired in one entry
 * @param stepsPerSearch how many holds and waits one search for a deadlock looks at
 * @param stepsPerEntry the same for all searches of one entry
 */
public record Capacity(
        int latches, int semaphores, int changesPerEntry, int stepsPerSearch, int stepsPerEntry) {
    public static final Capacity STANDARD = new Capacity(100_000, 100_000, 4_096, 50_000, 200_000);
}
