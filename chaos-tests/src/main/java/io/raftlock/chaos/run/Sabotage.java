package io.raftlock.chaos.run;

import io.raftlock.server.mutation.Mutation;
import io.raftlock.server.mutation.SourceChange;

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

    /**
     * Bugs that the simulation does not have, most of them because it has no disks and no
     * connections.
     */
    private static final Map<String, List<SourceChange>> OWN =
            Map.of(
                    "NO_SYNC",
                    List.of(
                            new SourceChange(
                                    "raft/storage/RocksLog",
                                    List.of(
                                            "new WriteOptions().setSync(true)",
                                            "new WriteOptions().setSync(false)"))),
                    "A_RESIZE_WAITS_UNTIL_THE_SEMAPHORE_IS_FREE",
                    List.of(
                            new SourceChange(
                                    "lock/StoredCommands",
                                    List.of("setPermits(at, name, resize.permits(), false);", ""))),
                    "WIPED_NODES_VOTE_AGAIN",
                    List.of(
                            new SourceChange(
                                    "raft/membership/Joining",
                                    List.of(
                                            // The cluster takes the empty disk for the old one.
                                            "State.EMPTY, Enrollment.randomId()",
                                            "State.EMPTY, new java.util.UUID(1, 1).toString()",
                                            // The node does not wait for a leader before it votes.
                                            "? new Configuration()",
                                            "? new Configuration(now.members().stream().map(Peers::of).toList())"))),
                    "READS_ARE_OF_LOCAL_STATE",
                    List.of(
                            new SourceChange(
                                    "net/RequestRouter",
                                    List.of(
                                            "case ATTACH ->\n                    onLeader(",
                                            "case ATTACH -> anywhere(",
                                            "case KEEP_ALIVE ->\n                    onLeader(",
                                            "case KEEP_ALIVE -> anywhere(",
                                            "    private void onLeader(",
                                            "void anywhere(Object from, long callId, Runnable handler) { handler.run(); } private void onLeader(")),
                            new SourceChange(
                                    "net/SessionCalls",
                                    List.of(
                                            "if (sessions.isOpen(session, line)) {",
                                            "if (true) {",
                                            "keepAlives.ask(\n                    request.session(),\n                    reply(\n",
                                            "(reply(",
                                            "answers.keptAlive(from, frame, request)));",
                                            "answers.keptAlive(from, frame, request))).alive();"))));

    /**
     * Bugs of the client. Several of its classes keep a take within the lease, and all have to
     * fail.
     */
    private static final Map<String, List<SourceChange>> OF_CLIENTS =
            Map.of(
                    "A_CACHED_LOCK_IS_TAKEN_AFTER_ITS_RECALL",
                            List.of(
                                    new SourceChange(
                                            "client/internal/session/SessionHolds",
                                            List.of(
                                                    "Hold hold = uncached(recall.number());",
                                                    // A recall is forgotten if it finds the lock in
                                                    // use.
                                                    "if (cache.uses().stream().anyMatch(use -> use.number() == recall.number())) return;"
                                                            + " Hold hold = uncached(recall.number());"))),
                    "A_CACHED_LOCK_IS_TAKEN_AFTER_THE_LEASE",
                            List.of(
                                    // The caches of sessions that are over stay in use.
                                    new SourceChange(
                                            "client/internal/session/ClientSession",
                                            List.of("cache().evictAll();", "")),
                                    new SourceChange(
                                            "client/internal/calls/AcquireRouter",
                                            List.of(
                                                    "return current == null ? null : current.cache().take(call);",
"""
if (current != null) sessions.add(current);
for (ClientSession session : sessions) {
    Hold hold = session.cache().take(call);
    if (hold != null) return hold;
}
return null;
""",
                                                    "private boolean admits(AcquireCall call) {",
"""
final java.util.Set<ClientSession> sessions =
        new java.util.concurrent.CopyOnWriteArraySet<>();
private boolean admits(AcquireCall call) {
""")),
                                    new SourceChange(
                                            "client/internal/session/LockCache",
                                            List.of("session.suspectInNanos(now) > 0", "true")),
                                    new SourceChange(
                                            "client/internal/hold/Hold",
                                            List.of(
                                                    "return lender.isLeaseLive(now) ?",
                                                    "return cached != null || lender.isLeaseLive(now) ?"))));

    /** Seen from those of the server. */
    private static final String CLIENT_SOURCES = "../../../../raft-lock-client/src/main/java";

    private static final String DEFAULT_SOURCES = "../raft-lock-server/src/main/java";

    private Sabotage() {}

    /** Returns the names of all bugs. */
    public static List<String> names() {
        List<String> names = new ArrayList<>(OWN.keySet());
        names.addAll(OF_CLIENTS.keySet());
        Arrays.stream(Mutation.values())
                .filter(each -> !each.change().file().startsWith("simulation/"))
                .forEach(each -> names.add(each.name()));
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
                    "no sabotage %s: there are %s".formatted(name, String.join(", ", names())));
        }
        Path sources = Path.of(System.getProperty(SOURCES_PROPERTY, DEFAULT_SOURCES));
        for (SourceChange change : changes(name)) {
            compile(
                    change,
                    change.isOfClient() ? sources.resolve(CLIENT_SOURCES) : sources,
                    folder);
        }
    }

    private static List<SourceChange> changes(String name) {
        List<SourceChange> ofClients = OF_CLIENTS.get(name);
        if (ofClients != null) {
            return ofClients;
        }
        List<SourceChange> own = OWN.get(name);
        return own == null ? List.of(Mutation.valueOf(name).change()) : own;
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
