package io.raftlock.bench.failover;

import io.raftlock.bench.load.LoadProcess;
import io.raftlock.bench.load.OneLine;
import io.raftlock.bench.load.Parent;
import io.raftlock.bench.peer.Peer;
import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.peer.PeerSystem;
import io.raftlock.bench.peer.Tuning;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The clients of one system, each with one caller and a lock of its own. They have their own
 * process, so that they can be those of another build. Owned by one thread.
 */
public final class FailoverClients implements AutoCloseable {
    static final int CLIENTS = 4;
    private static final Duration SERVICE_BOUND = Duration.ofSeconds(60);
    private static final Duration ANSWER_BOUND = SERVICE_BOUND.multipliedBy(2);
    private static final double NANOS_PER_SECOND = 1e9;
    private static final int FAILED = 1;

    /** What the process is told. It answers once each client has had another grant. */
    private enum Order {
        RESUME,
        BEGIN,
        REPORT,
        PAUSE
    }

    private final LoadProcess process;

    FailoverClients(Contender contender, List<String> endpoints) throws IOException {
        process =
                LoadProcess.start(
                        "the clients",
                        List.of("-Xmx256m"),
                        FailoverClients.class,
                        List.of(contender.system().name(), String.join(",", endpoints)),
                        contender.clientJars());
    }

    /** Lets the callers run, and returns when each has had a grant. */
    void resume() throws IOException {
        ask(Order.RESUME);
    }

    /** Begins a measurement. */
    void begin() throws IOException {
        ask(Order.BEGIN);
    }

    /**
     * Waits until each caller has had another grant, and returns what happened since {@link
     * #begin}.
     */
    Outage awaitService() throws IOException {
        String[] answer = ask(Order.REPORT).split(" ", -1);
        return new Outage(
                Long.parseLong(answer[0]) / NANOS_PER_SECOND, Integer.parseInt(answer[1]));
    }

    /** Stops the callers. Their sessions stay alive. */
    void pause() throws IOException {
        ask(Order.PAUSE);
    }

    private String ask(Order order) throws IOException {
        process.tell(order.name());
        return process.await(LoadProcess.MEASURED, ANSWER_BOUND);
    }

    @Override
    public void close() throws IOException {
        process.close();
    }

    /** Runs the process. Its arguments are the system and the endpoints, separated by commas. */
    public static void main(String[] arguments) throws InterruptedException {
        Parent parent = Parent.watch();
        PeerSystem system = PeerSystem.valueOf(arguments[0]);
        List<String> endpoints = List.of(arguments[1].split(",", -1));
        AtomicInteger lost = new AtomicInteger();
        List<Callable<PeerLock>> locks = new ArrayList<>();
        for (int number = 0; number < CLIENTS; number++) {
            Peer client = system.connect(endpoints, number, Tuning.FAILOVER);
            client.onSessionLost(lost::incrementAndGet);
            String name = "failover/" + number;
            locks.add(() -> client.lock(name));
        }
        try (GrantWatch watch = new GrantWatch(locks)) {
            while (true) {
                obey(Order.valueOf(parent.line()), watch, lost);
                System.out.println(
                        LoadProcess.MEASURED + watch.longestGapNanos() + " " + lost.get());
            }
        } catch (IllegalStateException e) {
            System.out.println(LoadProcess.FAILURE + OneLine.of(e));
            System.exit(FAILED);
        }
    }

    private static void obey(Order order, GrantWatch watch, AtomicInteger lost) {
        watch.resume();
        watch.awaitGrants(SERVICE_BOUND);
        if (order == Order.BEGIN) {
            watch.forget();
            lost.set(0);
        } else if (order == Order.PAUSE) {
            watch.pause();
        }
    }
}
