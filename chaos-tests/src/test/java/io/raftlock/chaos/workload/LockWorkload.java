package io.raftlock.chaos.workload;

import io.raftlock.chaos.history.History;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionListener;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Daemons;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Clients that lock and unlock a few names in a loop, each with its own session and thread, and
 * record that in a history.
 */
public final class LockWorkload implements AutoCloseable {
    private final List<RaftLockClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> complaints = new ConcurrentLinkedQueue<>();
    private final AtomicLong cycles = new AtomicLong();
    private final History history;
    private volatile boolean stopping;

    private LockWorkload(History history) {
        this.history = history;
    }

    /**
     * Starts the clients.
     *
     * @param seed of the choices of name, way and length of holds
     */
    public static LockWorkload start(
            String[] endpoints, int clientCount, List<String> names, History history, long seed) {
        LockWorkload workload = new LockWorkload(history);
        for (int i = 1; i <= clientCount; i++) {
            workload.add(endpoints, "client-" + i, names, new Random(seed + i));
        }
        workload.threads.forEach(Thread::start);
        return workload;
    }

    /** Returns how many cycles of lock and unlock are complete. */
    public long cycles() {
        return cycles.get();
    }

    /** Waits until the clients have completed so many more cycles. */
    public void awaitCycles(int more, Duration bound) {
        long goal = cycles() + more;
        Await.until(
                more + " more cycles; complaints: " + complaints, bound, () -> cycles() >= goal);
    }

    /** Returns lost sessions and failed calls, of which there should be none. */
    public List<String> complaints() {
        return List.copyOf(complaints);
    }

    /**
     * Lets each client finish its cycle.
     *
     * @return whether all have within the bound
     */
    public boolean stop(Duration bound) throws InterruptedException {
        stopping = true;
        return Daemons.joinAll(threads, bound);
    }

    @Override
    public void close() {
        stopping = true;
        clients.forEach(each -> each.close(Duration.ZERO));
    }

    boolean stopping() {
        return stopping;
    }

    public History history() {
        return history;
    }

    void cycleDone() {
        cycles.incrementAndGet();
    }

    void complain(String client, String what) {
        if (!stopping) {
            complaints.add(client + ": " + what);
        }
    }

    private void add(String[] endpoints, String name, List<String> names, Random random) {
        RaftLockClient client =
                RaftLockClient.builder().endpoints(endpoints).clientName(name).build();
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        complain(name, "the session is lost: " + reason);
                    }
                });
        clients.add(client);
        threads.add(Daemons.create(name, new LockingClient(this, client, name, names, random)));
    }
}
