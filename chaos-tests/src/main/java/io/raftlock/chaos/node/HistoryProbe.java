package io.raftlock.chaos.node;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.net.Host;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.security.Security;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.HistoryGap;
import io.raftlock.protocol.HistoryQuery;
import io.raftlock.protocol.HoldRecord;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A program that reads the whole lock history of each node, and prints a line for each page. It
 * runs on a host of the network, and exits with 0 if it has read everything.
 */
public final class HistoryProbe {
    /** For each page. After a fault of its disk, a node takes ten seconds to reopen its store. */
    private static final Duration BOUND = Duration.ofSeconds(30);

    private static final HistoryQuery ALL = new HistoryQuery("", true, 0, 0, "", 0, false);
    private static final int PAGE_HOLDS = 1_000;

    private HistoryProbe() {}

    public static Process start(Host host, List<String> nodes, Path output, Path errors) {
        return Unchecked.get(
                new ProcessBuilder(host.java(Programs.SMALL_JVM, HistoryProbe.class, nodes))
                                .redirectOutput(output.toFile())
                                .redirectError(errors.toFile())
                        ::start);
    }

    /**
     * Reads one node after the other.
     *
     * @param args the names of the nodes
     */
    public static void main(String[] args) throws IOException {
        Security security = Security.ofProcess();
        String secret = security.tls() == null ? "" : NodeSettings.ADMIN_SECRET;
        for (String node : args) {
            try (NodeConnection connection =
                    security.connect(node + ":" + Network.CLIENT_PORT, BOUND)) {
                read(node, connection, secret);
            }
        }
    }

    private static void read(String node, NodeConnection connection, String secret) {
        HoldRecord.Id cursor = HoldRecord.Id.OPEN;
        while (!cursor.equals(HoldRecord.Id.START)) {
            Request request = new Request.ReadHistory(secret, ALL, cursor, PAGE_HOLDS, true);
            Response.History page =
                    Await.value(
                            node + " has a history before " + cursor,
                            BOUND,
                            () -> usable(Unchecked.get(() -> connection.call(request))));
            System.out.println(EventLine.of(event(node, page)));
            cursor = page.cursor();
        }
    }

    /** A node that cannot use its store reports one gap, with which any ledger would agree. */
    private static Optional<Response.History> usable(Response response) {
        if (response instanceof Response.History page
                && (!page.holds().isEmpty()
                        || page.gaps().stream().noneMatch(gap -> isAll(gap, page)))) {
            return Optional.of(page);
        }
        System.err.println(response);
        return Optional.empty();
    }

    private static boolean isAll(HistoryGap gap, Response.History page) {
        return gap.kind() == HistoryGap.Kind.NOT_RECORDED
                && gap.afterPosition() == 0
                && gap.lastPosition() >= page.position();
    }

    private static Event event(String node, Response.History page) {
        return new Event.HistoryRead(
                System.nanoTime(),
                System.currentTimeMillis(),
                node,
                page.position(),
                page.holds().stream().map(Event.PastHold::of).toList(),
                page.gaps());
    }
}
