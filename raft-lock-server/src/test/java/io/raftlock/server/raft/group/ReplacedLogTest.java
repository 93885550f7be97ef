package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.storage.LogStorage;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

/** Nodes that start with an empty log after a snapshot that has replaced it. */
class ReplacedLogTest {
    @TempDir Path root;

    @Test
    void aNodeWhoseLogHadOtherEntriesThanTheSnapshotStartsAndVotesAfterIt() throws Exception {
        try (TestGroup group = TestGroup.started(root, 3)) {
            SessionId session = group.openSession();
            group.awaitEqualStates();
            String down = group.follower();
            long agreed = group.leader().read(LockStateMachine::appliedIndex);
            group.halt(down);
            String other = group.follower();
            group.makeLeader(other);
            long replaced = goOnBySnapshots(group, session);
            assertThat(replaced).isGreaterThan(agreed);
            appendOfOldTerm(group.data(down).resolve("log"), replaced);

            group.start(down);
            group.awaitEqualStates();
            group.haltAll();
            group.start(down);
            group.start(other);
            assertThat(group.perform(TestGroup.acquire(session, 900, "after")))
                    .isInstanceOf(Outcome.Granted.class);
            assertThat(group.fatal).isEmpty();
        }
    }

    /** Returns the index of the last snapshot, with which the log ends. */
    private static long goOnBySnapshots(TestGroup group, SessionId session) {
        for (int number = 1; number <= 20; number++) {
            group.perform(TestGroup.acquire(session, number, "l" + number));
            if (number % 10 == 0) {
                group.awaitEqualStates();
                group.nodes.keySet().forEach(id -> assertThat(group.takeSnapshot(id)).isTrue());
            }
        }
        return group.leader().read(LockStateMachine::appliedIndex);
    }

    /** Entries of an earlier leader that only this node has. */
    private static void appendOfOldTerm(Path log, long last) {
        LogStorage stored = StoredFiles.openLog(log);
        for (long index = stored.getLastLogIndex() + 1; index <= last; index++) {
            assertThat(stored.appendEntry(StoredFiles.entry(index, new byte[10]))).isTrue();
        }
        stored.shutdown();
    }

    @Test
    void aNodeWithSuchALogOfAnEarlierVersionStarts() throws Exception {
        try (TestGroup group = TestGroup.started(root, 1)) {
            SessionId session = group.openSession();
            assertThat(group.takeSnapshot("n1")).isTrue();
            long snapshot = group.leader().read(LockStateMachine::appliedIndex);
            group.halt("n1");
            LogStorage earlier = StoredFiles.openLog(group.data("n1").resolve("log"));
            earlier.reset(snapshot + 1);
            earlier.shutdown();
            // That version kept no floor.
            Files.delete(group.data("n1").resolve("meta/log-floor"));
            group.start("n1");
            assertThat(group.perform(TestGroup.acquire(session, 1, "after")))
                    .isInstanceOf(Outcome.Granted.class);
            assertThat(group.fatal).isEmpty();
        }
    }
}
