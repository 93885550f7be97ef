package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.progress.Delay.Stage;

import java.util.List;

/**
 * Computes a node's <i>delay</i>, the age of its pending work, from samples of its log positions.
 * An idle node has no pending work, and so no delay.
 */
final class PendingWork {

    private final Timeline unsyncedEntries = new Timeline();
    private final Timeline uncommittedEntries = new Timeline();
    private final StallTimer applyStall = new StallTimer();
    private final StallTimer appendStall = new StallTimer();
    private final SlowCommits slowCommits = new SlowCommits();

    /**
     * Measures how long a stage has had work without advancing. A long backlog, such as during log
     * replay, does not count as a stall as long as the stage keeps advancing.
     */
    private static final class StallTimer {
        private long stalledPosition = -1;
        private long sinceMillis;

        long stalledMillis(boolean hasWork, long position, long nowMillis) {
            if (!hasWork || position != stalledPosition) {
                stalledPosition = hasWork ? position : -1;
                sinceMillis = nowMillis;
            }
            return nowMillis - sinceMillis;
        }
    }

    /**
     * Returns the longest delay, with the stage that most likely causes it.
     *
     * @param blockedMillis how long a task posted to a serving thread has been waiting to run
     */
    Delay delay(Sample sample, long blockedMillis, long nowMillis) {
        // Only a leader waits for commits, so treat a follower's whole log as committed.
        long commitIndex = sample.isLeader() ? sample.committed() : sample.appended();
        boolean awaitsAppend = sample.hasProposals() && sample.applied() >= sample.appended();
        long commitMillis =
                uncommittedEntries.backlogAge(commitIndex, sample.appended(), nowMillis);
        slowCommits.observe(commitIndex, commitMillis, nowMillis);
        List<Delay> delays =
                List.of(
                        new Delay(
                                Stage.SYNC,
                                unsyncedEntries.backlogAge(
                                        sample.synced(), sample.appended(), nowMillis)),
                        new Delay(
                                Stage.APPLY,
                                applyStall.stalledMillis(
                                        sample.applied() < sample.committed(),
                                        sample.applied(),
                                        nowMillis)),
                        new Delay(Stage.SERVE, blockedMillis),
                        new Delay(
                                Stage.APPEND,
                                appendStall.stalledMillis(
                                        awaitsAppend, sample.appended(), nowMillis)),
                        new Delay(Stage.COMMIT, commitMillis));
        long longestMillis = delays.stream().mapToLong(Delay::millis).max().orElseThrow();
        // A stalled stage delays the later ones, so blame the first stage with a comparable delay.
        Delay cause =
                delays.stream()
                        .filter(delay -> delay.millis() >= longestMillis / 2)
                        .findFirst()
                        .orElseThrow();
        return new Delay(cause.stage(), longestMillis);
    }

    /**
     * Returns the length of the current period in which commits are so slow that requests time out,
     * or 0 if commits are not slow.
     */
    long slowCommitPeriodMillis() {
        return slowCommits.slowPeriodMillis();
    }
}
