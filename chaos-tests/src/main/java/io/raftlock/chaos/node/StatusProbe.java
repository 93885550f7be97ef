package io.raftlock.chaos.node;

import io.raftlock.chaos.history.Event;
import io.raftlock.chaos.history.EventLine;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.security.Security;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.harness.host.Daemons;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A program that polls the status of nodes, and prints a line for each answer and each failure. It
 * runs on a host of the network, and ends when its standard input ends. Each node has a thread, so
 * that one that hangs does not delay the others.
 */
public final class StatusProbe {
    /** Kind of the events that report that a node did not answer. */
    static final String NO_ANSWER = "no-answer";

    private static final Duration BOUND = Duration.ofSeconds(1);

    private static final Security SECURITY = Security.ofProcess();

    private final String node;
    private final PrintStream out;
    private @Nullable NodeConnection connection;

    private StatusProbe(String node, PrintStream out) {
        this.node = node;
        this.out = out;
    }

    /**
     * Runs until the standard input ends.
     *
     * @param args interval in milliseconds, and the names of the nodes
     */
    public static void main(String[] args) throws IOException {
        long intervalNanos = TimeUnit.MILLISECONDS.toNanos(Long.parseLong(args[0]));
        for (int i = 1; i < args.length; i++) {
            StatusProbe watch = new StatusProbe(args[i], System.out);
            Daemons.start("watch-" + args[i], () -> watch.run(intervalNanos));
            if (System.getenv(StatusWatcher.HEALTH_VARIABLE) != null) {
                Daemons.start(
                        "health-" + args[i],
                        () -> HealthProbe.run(watch.node, SECURITY, watch::print));
            }
        }
        while (System.in.read() >= 0) {
            // There is no input. Its end means that the harness has exited.
        }
    }

    private void run(long intervalNanos) {
        while (true) {
            print(ask());
            LockSupport.parkNanos(intervalNanos);
        }
    }

    private Event ask() {
        try {
            Response answer = connected().call(new Request.Status());
            return answer instanceof Response.NodeStatus status
                    ? seen(status)
                    : failed("answered " + answer.kind());
        } catch (IOException failure) {
            disconnect();
            return failed(failure.toString());
        }
    }

    private NodeConnection connected() throws IOException {
        NodeConnection open = connection;
        if (open == null) {
            open = SECURITY.connect(node + ":" + Network.CLIENT_PORT, BOUND);
            connection = open;
        }
        return open;
    }

    private void disconnect() {
        NodeConnection open = connection;
        connection = null;
        if (open != null) {
            open.close();
        }
    }

    /**
     * Returns the status as an event, with the configured name of the node and the current time.
     */
    private Event seen(Response.NodeStatus status) {
        return new Event.NodeSeen(
                System.nanoTime(),
                node,
                status.role(),
                status.term(),
                status.leaderId(),
                status.appliedIndex(),
                status.digest(),
                status.sessions(),
                status.holds(),
                status.waiters());
    }

    private Event failed(String how) {
        return new Event.Noted(System.nanoTime(), NO_ANSWER, node, how);
    }

    private void print(Event event) {
        out.println(EventLine.of(event));
        out.flush();
    }
}
