package io.raftlock.server.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.NodeManager;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.raft.transport.LinkFaults;
import io.raftlock.server.raft.transport.RaftMessage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A point in the life of a node, at which its data directory has a characteristic set of files. */
enum LifeStage {
    /** Has voted, but has no entries. */
    VOTED,
    /** All entries are in one write-ahead file. */
    NEW,
    /** The entries are in a table, but the configuration still needs the first write-ahead file. */
    FLUSHED,
    /** Each restart has moved the write-ahead file into tables. */
    RESTARTED,
    SNAPSHOT,
    /** The start of the log is gone, so the snapshot is needed. */
    PREFIX_TRUNCATED,
    /** A newer table overwrites uncommitted entries in an older one. */
    SUFFIX_TRUNCATED,
    /** Has received the leader's snapshot instead of a log. */
    SNAPSHOT_RECEIVED;

    private static final int COMMANDS = 30;

    /**
     * Runs the group up to this stage, stops all nodes, and returns the one that has reached it.
     */
    String reach(TestGroup group) throws Exception {
        String id = this == VOTED ? vote(group) : live(group);
        // No election may change the node's vote while the others stop.
        group.halt(id);
        group.haltAll();
        return id;
    }

    private static String vote(TestGroup group) throws Exception {
        group.faults =
                (from, to, message) ->
                        message == RaftMessage.APPEND_ENTRIES_REQUEST
                                ? LinkFaults.Fate.LOST
                                : LinkFaults.Fate.DELIVERED;
        group.start("n1");
        group.start("n2");
        TestGroup.await(() -> leads(group, "n1") || leads(group, "n2"), "a node is elected");
        group.isolate("n1");
        return leads(group, "n1") ? "n2" : "n1";
    }

    private static boolean leads(TestGroup group, String id) {
        return NodeManager.getInstance().getNodesByGroupId(group.cluster).stream()
                .anyMatch(
                        node ->
                                node.getLastLogIndex() > 0
                                        && node.getOptions()
                                                .getLogUri()
                                                .startsWith(group.data(id).toString()));
    }

    private String live(TestGroup group) throws Exception {
        group.startAll();
        SessionId session = group.openSession();
        acquireMany(group, session, 1);
        String id = this == SUFFIX_TRUNCATED ? group.leaderId() : group.follower();
        switch (this) {
            case VOTED, NEW -> {}
            case FLUSHED -> fillMemtable(group, id);
            case RESTARTED -> {
                restart(group, id);
                acquireMany(group, session, 1_000);
                restart(group, id);
            }
            case SNAPSHOT -> assertThat(group.takeSnapshot(id)).isTrue();
            case PREFIX_TRUNCATED -> {
                restart(group, id);
                truncatePrefix(group, session, id);
            }
            case SUFFIX_TRUNCATED -> truncateSuffix(group, session, id);
            case SNAPSHOT_RECEIVED -> {
                group.halt(id);
                truncatePrefix(group, session, group.leaderId());
                group.start(id);
            }
        }
        acquireMany(group, session, 9_000);
        return id;
    }

    private static void acquireMany(TestGroup group, SessionId session, int from) {
        for (int number = from; number < from + COMMANDS; number++) {
            group.perform(TestGroup.acquire(session, number, "l" + number));
        }
        group.awaitEqualStates();
    }

    private static void restart(TestGroup group, String id) throws Exception {
        group.halt(id);
        group.start(id);
    }

    /** Proposes large commands of an unknown session, which leave the state small. */
    private static void fillMemtable(TestGroup group, String id) {
        Command large =
                Command.of(
                        new Request.Acquire(
                                new SessionId(1),
                                1,
                                0,
                                true,
                                new LockRequest(new LockName("large"), 1, 0, "m".repeat(1_000))));
        TestGroup.await(
                () -> {
                    for (int count = 0; count < 500; count++) {
                        group.leader().propose(large, verdict -> {});
                    }
                    group.perform(large);
                    return hasTable(group.data(id).resolve("log"));
                },
                "RocksDB flushes");
    }

    private static boolean hasTable(Path log) {
        try (Stream<Path> files = Files.list(log)) {
            return files.anyMatch(file -> file.toString().endsWith(".sst"));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static void truncatePrefix(TestGroup group, SessionId session, String id) {
        for (int round = 1; round <= 4; round++) {
            acquireMany(group, session, round * 1_000);
            assertThat(group.takeSnapshot(id)).isTrue();
        }
    }

    private static void truncateSuffix(TestGroup group, SessionId session, String leader)
            throws Exception {
        group.isolate(leader);
        for (int number = 500; number < 500 + COMMANDS; number++) {
            group.nodes
                    .get(leader)
                    .propose(TestGroup.acquire(session, number, "lost"), verdict -> {});
        }
        TestGroup.await(() -> !group.nodes.get(leader).isLeading(), "the leader steps down");
        restart(group, leader);
        group.perform(TestGroup.acquire(session, 900, "instead"));
        group.heal();
        group.awaitEqualStates();
        restart(group, leader);
    }
}
