package io.raftlock.server.raft.progress;

import io.raftlock.server.raft.progress.Delay.Stage;

import java.util.List;

/** Derives the age of a node's pending work from samples. An idle node has none. */
final class PendingWork {

    private final Timeline unsynced = new Timeline();
    private final Timeline uncommitted = new Timeline();
    private final Standstill unapplied = new Standstill();
    private final Standstill unappended = new Standstill();
    private final SlowCommits slowCommits = new SlowCommits();

    /** Measures a stage whose queue may rightly be long, as in a replay, as long as it moves. */
    private static final class Standstill {
        private long waitingAt = -1;
        private long sinceMillis;

        long age(boolean hasWork, long position, long nowMillis) {
            if (!hasWork || position != waitingAt) {
                waitingAt = hasWork ? position : -1;
                sinceMillis = nowMillis;
            }
            return nowMillis - sinceMillis;
        }
    }

    /**
     * Returns the longest delay, with the stage that most likely causes it.
     *
     * @param blockedMillis for how long a serving thread has not run a task that waits for it
     */
    Delay delay(Sample now, long blockedMillis, long nowMillis) {
        long committed = now.isLeader() ? now.committed() : now.appended();
        boolean awaitsAppend = now.hasProposals() && now.applied() >= now.appended();
        long commitMillis = uncommitted.backlogAge(committed, now.appended(), nowMillis);
        slowCommits.observe(committed, commitMillis, nowMillis);
        List<Delay> delays =
                List.of(
                        new Delay(
                                Stage.SYNC,
                                unsynced.backlogAge(now.synced(), now.appended(), nowMillis)),
                        new Delay(
                                Stage.APPLY,
                                unapplied.age(
                                        now.applied() < now.committed(), now.applied(), nowMillis)),
                        new Delay(Stage.SERVE, blockedMillis),
                        new Delay(
                                Stage.APPEND,
                                unappended.age(awaitsAppend, now.appended(), nowMillis)),
                        new Delay(Stage.COMMIT, commitMillis));
        long longest = delays.stream().mapToLong(Delay::millis).max().orElseThrow();
        Delay cause =
                delays.stream()
                        .filter(delay -> delay.millis() >= longest / 2)
                        .findFirst()
                        .orElseThrow();
        return new Delay(cause.stage(), longest);
    }

    /** Returns for how long commits have been so slow that requests time out before them. */
    long slowForMillis() {
        return slowCommits.lastedMillis();
    }
}
