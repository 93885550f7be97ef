package io.raftlock.server.released;

import static java.util.stream.Collectors.joining;

import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.LoopbackPorts;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.net.HistorySource;
import io.raftlock.server.raft.group.RaftGroup;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The only member of the cluster that every {@link Recording} is from. */
final class SingleNode implements AutoCloseable {
    static final String CLUSTER = "locks";
    static final String ID = "n1";

    private final RaftLockServer server;
    private final RaftGroup group;
    private final HistorySource history;

    /** Starts the node in {@link #dataIn} the folder, and waits until it has settled as leader. */
    SingleNode(Path folder, String settings) throws IOException, ReflectiveOperationException {
        // The Raft port is in the data, so tests that run side by side differ in the host instead.
        int port = new LoopbackPorts().next();
        String yaml =
                """
                node-id: %s
                cluster: %s
                data-dir: data
                raft-address: 127.1.%d.%d:33000
                client-address: 127.0.0.1:%d
                members: [{id: %1$s, raft: "127.0.0.1:33000", client: "127.0.0.1:33002"}]
                """
                        .formatted(ID, CLUSTER, port / 256, port % 256, port);
        server = TestNodes.start(Files.writeString(folder.resolve("node.yaml"), yaml + settings));
        group = (RaftGroup) part("group");
        history = (HistorySource) part("history");
        Await.until(
                "the node leads, in the newest format",
                Patience.LONG,
                () ->
                        group.isLeading()
                                && state().format() == Formats.NEWEST
                                && state().membership().version() > 0);
    }

    static Path dataIn(Path folder) {
        return folder.resolve("data");
    }

    private Object part(String name) throws ReflectiveOperationException {
        Field field = RaftLockServer.class.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(server);
    }

    Snapshot state() {
        return group.read(LockStateMachine::snapshot);
    }

    String clusterId() {
        return group.view().clusterId();
    }

    Outcome run(Command command) {
        CompletableFuture<Verdict> verdict = new CompletableFuture<>();
        group.propose(command, verdict::complete);
        return ((Verdict.Done) await(verdict)).outcome();
    }

    /**
     * Returns the holds in the history that have ended, as {@code name:token:outcome}. The history
     * lags behind the log, so this waits for the last hold that {@code SampleState} ends.
     */
    String awaitEndedHolds() {
        return Await.value(
                "the history has caught up with the log",
                Patience.LONG,
                () -> Optional.of(endedHolds()).filter(holds -> holds.contains("log/inherited:")));
    }

    private String endedHolds() {
        HistoryQuery all = new HistoryQuery("", true, 0, 0, "", 0, false);
        List<HoldRecord> holds = new ArrayList<>();
        HoldRecord.Id cursor = HoldRecord.Id.OPEN;
        // A page also ends when its time is up.
        for (int pages = 0; pages < 100 && !cursor.equals(HoldRecord.Id.START); pages++) {
            Request request = new Request.ReadHistory("", all, cursor, 100, true);
            Response.History page = (Response.History) await(history.ask(request, name -> true));
            holds.addAll(page.holds());
            cursor = page.cursor();
        }
        return holds.stream()
                .filter(hold -> hold.endedMillis() != 0)
                .map(hold -> hold.name().value() + ":" + hold.token() + ":" + hold.outcome())
                .sorted()
                .collect(joining(" "));
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(Patience.SECONDS, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        server.close();
    }
}
