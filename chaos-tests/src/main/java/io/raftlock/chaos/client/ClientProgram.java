package io.raftlock.chaos.client;

import io.raftlock.chaos.security.Security;
import io.raftlock.chaos.store.StoreAnswer;
import io.raftlock.harness.host.Daemons;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/** The parts of a client process. The thread that reads orders starts and controls them. */
final class ClientProgram {
    private static final Duration FINISH_BOUND = Duration.ofSeconds(3);
    private static final Duration CLOSE_BOUND = Duration.ofSeconds(3);

    private final Gate gate = new Gate();
    private final Bursts bursts = Bursts.ofProcess();
    private final AtomicInteger resting = new AtomicInteger();
    private final List<Thread> actors = new ArrayList<>();
    private final ClientSettings settings;
    private final CallLog calls;
    private final StoreClient store;
    private final LockClients clients;
    private final Nodes nodes;

    /**
     * @param clockNanos clock for the times in the history
     */
    ClientProgram(ClientSettings settings, LongSupplier clockNanos, LineOutput out) {
        this.settings = settings;
        calls = new CallLog(settings.client(), settings.life(), clockNanos, out::write);
        store = new StoreClient(out::write);
        Security security = Security.ofProcess();
        clients = new LockClients(settings, security, calls);
        nodes = new Nodes(settings.endpoints(), security);
    }

    /** Starts the actors, and returns. */
    void start() {
        WorkloadSpec spec = settings.workload();
        Random seeds = new Random(settings.seed());
        Workloads workloads = new Workloads(spec.kind(), clients, nodes, store);
        for (int i = 0; i < spec.actors(); i++) {
            Actor actor = new Actor(i, new Random(seeds.nextLong()), calls, gate, spec);
            Workload workload = workloads.of(actor);
            actors.add(Daemons.create("actor-" + i, () -> act(workload)));
        }
        actors.forEach(Thread::start);
    }

    void obey(Order order) {
        switch (order) {
            case STOP -> {
                gate.stop();
                // On another thread, because this one must go on reading answers of the store.
                new Thread(this::finish, "finish").start();
            }
            case QUIET -> gate.quiet(true);
            case GO -> gate.quiet(false);
        }
    }

    void answered(StoreAnswer answer) {
        store.answered(answer);
    }

    private void act(Workload workload) {
        while (!gate.isStopped()) {
            if (gate.isClosed()) {
                safely(workload::releaseAll);
                rest();
            } else {
                safely(workload::cycle);
                gate.rest(bursts.pauseNanos(calls.nowNanos()));
            }
        }
        safely(workload::releaseAll);
    }

    private void rest() {
        if (resting.incrementAndGet() == actors.size()) {
            calls.noted("quiet", "all actors rest");
        }
        gate.awaitOpen();
        resting.decrementAndGet();
    }

    private interface Step {
        void run() throws InterruptedException, TimeoutException;
    }

    /** Runs a step and reports exceptions, so that the actor goes on. */
    private void safely(Step step) {
        try {
            step.run();
        } catch (InterruptedException | TimeoutException | RuntimeException e) {
            e.printStackTrace();
            calls.noted("unexpected", e.toString());
        }
    }

    /** Waits for the actors to finish. Closing the clients wakes up those that wait for a lock. */
    private void finish() {
        try {
            Daemons.joinAll(actors, FINISH_BOUND);
            boolean closed = clients.closeAll(CLOSE_BOUND);
            boolean ended = Daemons.joinAll(actors, FINISH_BOUND);
            Runtime.getRuntime().halt(closed && ended ? 0 : ClientMain.STUCK);
        } catch (InterruptedException e) {
            Runtime.getRuntime().halt(ClientMain.STUCK);
        }
    }
}
