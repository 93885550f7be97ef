package io.raftlock.chaos.run;

import io.raftlock.harness.host.SourceTree;
import io.raftlock.harness.mutation.Mutation;
import io.raftlock.harness.mutation.SourceChange;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Bugs to plant into nodes or clients, to verify that the checks find them. Each is a change to a
 * source file that is compiled when a run begins. The product has no switches for them.
 */
public final class Sabotage {
    /** System property with the folder of the server's sources. */
    public static final String SOURCES_PROPERTY = "raftlock.sources";

    private static final SourceChange IGNORES_THE_FLOOR =
            new SourceChange(
                    "raft/storage/LogFloor", "bytes.length != BYTES || disk.isEmpty()", "true");

    /**
     * Bugs that the simulation does not have, most of them because it has no disks and no real
     * Raft.
     */
    private static final Map<String, List<SourceChange>> OWN =
            Map.ofEntries(
                    Map.entry(
                            "NO_SYNC",
                            List.of(
                                    new SourceChange(
                                            "raft/storage/RocksLog",
                                            List.of(
                                                    "new WriteOptions().setSync(true)",
                                                    "new WriteOptions().setSync(false)")),
                                    // Nodes would otherwise notice the loss, and not start.
                                    IGNORES_THE_FLOOR)),
                    Map.entry("A_DELETED_WAL_GOES_UNNOTICED", List.of(IGNORES_THE_FLOOR)),
                    Map.entry(
                            "A_RESIZE_WAITS_UNTIL_THE_SEMAPHORE_IS_FREE",
                            List.of(
                                    new SourceChange(
                                            "lock/StoredCommands",
                                            List.of(
                                                    "setPermits(position, name, resize.permits(), false);",
                                                    "")))),
                    Map.entry(
                            "ANY_VALUE_MATCHES_A_KEY",
                            List.of(
                                    new SourceChange(
                                            "lock/KeyCommands",
                                            "test.value().equals(valueOf(key))",
                                            "true"))),
                    Map.entry(
                            "A_KEY_EXPIRES_EARLY",
                            List.of(
                                    new SourceChange(
                                            "lock/KeyCommands",
                                            "claims.clockMillis() + change.millis()",
                                            "claims.clockMillis() + change.millis() / 2"))),
                    Map.entry(
                            "A_POLL_IS_ANSWERED_WITHOUT_A_MAJORITY",
                            List.of(
                                    new SourceChange(
                                            "net/ConfirmedReads",
                                            "log.confirmLeadership(",
                                            "java.util.Optional.of(log.isLeading()).ifPresent("))),
                    Map.entry(
                            "A_POLL_IS_ANSWERED_FROM_AN_EARLIER_READ",
                            List.of(
                                    new SourceChange(
                                            "net/KeyRequests",
                                            List.of(
                                                    "return state.keyReads().resultIfIdle(request, clock.clusterMillis());",
                                                    "return earlier.computeIfAbsent(List.of(request.transaction().keys(), request.transaction().tests(), clock.nanos() / 200_000_000), any -> state.keyReads().resultIfIdle(request, clock.clusterMillis()));",
                                                    "private final RedlockWatch redlock;",
                                                    "private final RedlockWatch redlock; private final java.util.Map<Object, KeyResult> earlier = new java.util.concurrent.ConcurrentHashMap<>();")))),
                    // Only writes: a repeated wait would block its lock for the rest of the run.
                    Map.entry(
                            "A_REDIS_COMMAND_IS_RETRIED_UNDER_A_NEW_NUMBER",
                            List.of(
                                    new SourceChange(
                                            "redis/Upstream",
                                            "if (number == 0) {",
                                            "if (kind == Kind.WRITE) { unanswered.remove(number); number = 0; } if (number == 0) {"))),
                    Map.entry(
                            "AN_UNKNOWN_OUTCOME_IS_REPORTED_AS_AN_ERROR",
                            List.of(
                                    new SourceChange(
                                            "redis/Upstream",
                                            "? new UnknownOutcome() : why",
                                            "? why : why"))),
                    Map.entry(
                            "A_FORCED_RELEASE_IGNORES_ITS_TOKEN",
                            List.of(
                                    new SourceChange(
                                            "lock/Recalls",
                                            "List.of() : selectHolds(force, lock)",
                                            "List.of() : lock.grants(1)"))),
                    Map.entry(
                            "A_QUOTA_REFUSES_ITS_LAST_PLACE",
                            List.of(
                                    new SourceChange(
                                            "lock/Quotas",
                                            "usage.of(resource) + more)",
                                            "usage.of(resource) + more + 1)"))),
                    Map.entry(
                            "WIPED_NODES_VOTE_AGAIN",
                            List.of(
                                    new SourceChange(
                                            "raft/membership/Joining",
                                            List.of(
                                                    // The cluster takes the empty disk for the old
                                                    // one.
                                                    "State.EMPTY, Enrollment.randomId()",
                                                    "State.EMPTY, new java.util.UUID(1, 1).toString()",
                                                    // The node does not wait for a leader before it
                                                    // votes.
                                                    "? new Configuration()",
                                                    "? new Configuration(enrollment.members().stream().map(Peers::of).toList())")))),
                    Map.entry(
                            "READS_ARE_OF_LOCAL_STATE",
                            List.of(
                                    new SourceChange(
                                            "net/RequestRouter",
                                            List.of(
                                                    "case Request.Attach attach -> onLeader(",
                                                    "case Request.Attach attach -> anywhere(",
                                                    "case Request.KeepAlive keepAlive -> onLeader(",
                                                    "case Request.KeepAlive keepAlive -> anywhere(",
                                                    "private void onLeader(",
                                                    "void anywhere(Object from, long callId, Runnable handler) { handler.run(); } private void onLeader(")),
                                    new SourceChange(
                                            "net/SessionCalls",
                                            List.of(
                                                    "if (sessions.isOpen(session, presence)) {",
                                                    "if (true) {",
                                                    "caughtUp(request.session()); } keepAlives.ask(request.session(), reply(",
                                                    "caughtUp(request.session()); } (reply(",
                                                    "answers.keptAlive(connection, frame, request)));",
                                                    "answers.keptAlive(connection, frame, request))).alive();")))),
                    Map.entry(
                            "A_MINIMUM_HOLD_ENDS_EARLY",
                            List.of(
                                    new SourceChange(
                                            "lock/Grant",
                                            "sinceMillis + minHoldMillis",
                                            "sinceMillis + minHoldMillis / 2"))),
                    Map.entry(
                            "AN_HTTP_CANCEL_MISSES_A_GRANT",
                            List.of(
                                    new SourceChange(
                                            "api/Cancellation",
                                            ".filter(each -> isLive(each, keptAlive))",
                                            ".filter(each -> false)"))),
                    Map.entry(
                            "A_STUCK_LEADER_STAYS",
                            List.of(
                                    new SourceChange(
                                            "raft/progress/HandoverRule",
                                            "majority > view.voterCount() / 2",
                                            "false"))),
                    Map.entry(
                            "HEALTH_IGNORES_STALLS",
                            List.of(
                                    new SourceChange(
                                            "raft/progress/ProgressWatch",
                                            "return obstacle;",
                                            "return \"\";"))));

    static final String DEFAULT_SOURCES =
            SourceTree.file("raft-lock-server/src/main/java").toString();

    private Sabotage() {}

    /** Returns the names of all bugs. */
    public static List<String> names() {
        List<String> names = new ArrayList<>(OWN.keySet());
        Arrays.stream(Mutation.values()).forEach(each -> names.add(each.name()));
        return names;
    }

    /**
     * Compiles the classes with a bug.
     *
     * @param folder for the classes, which precede the original ones on the class paths
     * @throws IllegalArgumentException if there is no such bug
     */
    static void compile(String name, Path folder) throws IOException {
        if (!names().contains(name)) {
            throw new IllegalArgumentException(
                    "unknown planted bug %s; choose one of %s"
                            .formatted(name, String.join(", ", names())));
        }
        Path sources = Path.of(System.getProperty(SOURCES_PROPERTY, DEFAULT_SOURCES));
        for (SourceChange change : changes(name)) {
            compile(change, sources, folder);
        }
    }

    static List<SourceChange> changes(String name) {
        return OWN.containsKey(name) ? OWN.get(name) : Mutation.valueOf(name).changes();
    }

    /** Returns where a run keeps the classes with its bug. */
    static Path folderOf(Path run) {
        return run.resolve("sabotage").toAbsolutePath();
    }

    private static void compile(SourceChange change, Path sources, Path folder) throws IOException {
        for (Map.Entry<String, byte[]> each : change.compiled(sources).entrySet()) {
            Path file = folder.resolve(each.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, each.getValue());
        }
    }
}
