package io.raftlock.bench.failover;

import io.raftlock.bench.peer.PeerLock;
import io.raftlock.bench.server.Recipes;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.SessionListener;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.cluster.NodeProcess;
import io.raftlock.harness.cluster.ProcessCluster;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.MembershipChange;
import io.raftlock.protocol.MembershipChange.Add;
import io.raftlock.protocol.MembershipChange.Remove;
import io.raftlock.protocol.MembershipChange.Replace;

import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Replaces all members of a cluster under load, one after the other, then grows it to five members
 * and shrinks it to three. The clients are given the addresses of the first three members only.
 * Owned by one thread.
 */
final class MembersRun {
    private static final int CALLERS = 16;

    /** Two callers share a lock, so that its tokens show whether they exclude each other. */
    private static final int LOCKS = CALLERS / 2;

    private static final int CLIENTS = 4;
    private static final int IDLE_SESSIONS = 200;
    private static final Duration TTL = Duration.ofSeconds(10);

    private static final String SECRET = "secret-of-the-benchmark";

    private static final Duration START_BOUND = Duration.ofSeconds(30);
    private static final Duration CHANGE_BOUND = Duration.ofSeconds(60);

    /** Exit code of a removed node. */
    private static final int REMOVED = 7;

    private static final long CLOSE_SECONDS = 20;
    private static final long STEADY_MILLIS = 3_000;

    private final PrintStream out;
    private final ProcessCluster cluster;
    private final List<RaftLockClient> clients = new ArrayList<>();
    private final List<MembersReport.Change> changes = new ArrayList<>();
    private final AtomicInteger sessionsLost = new AtomicInteger();
    private final AtomicInteger disorder = new AtomicInteger();
    private int wrongExits;

    /**
     * @param folder for the nodes
     * @param out for the progress
     */
    MembersRun(Path folder, PrintStream out) {
        this.out = out;
        cluster =
                ProcessCluster.layOut(
                        folder.resolve("members"),
                        3,
                        List.of("admin-secret: " + SECRET),
                        Recipes.DEFAULT_NODE);
    }

    /**
     * Carries out all changes.
     *
     * @throws IllegalStateException if a change is not complete in time
     */
    MembersReport run() throws InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        try (cluster) {
            cluster.start();
            try {
                return measure(List.of(cluster.endpoints()));
            } finally {
                closeClients();
            }
        }
    }

    private MembersReport measure(List<String> endpoints) throws InterruptedException {
        List<LockGrant> held = holdLocks(endpoints);
        try (GrantWatch watch = new GrantWatch(callers(endpoints))) {
            changeAll(new ClusterOperator(endpoints, SECRET), watch);
            // A session whose client does not find the cluster ends with its TTL.
            TimeUnit.MILLISECONDS.sleep(TTL.toMillis() + STEADY_MILLIS);
            watch.awaitGrants(CHANGE_BOUND);
            int locksLost = (int) held.stream().filter(grant -> !grant.isHeld()).count();
            return new MembersReport(
                    changes, sessionsLost.get(), locksLost, disorder.get(), wrongExits);
        }
    }

    /** Closes all clients at once, as each one waits for an answer if no node leads. */
    private void closeClients() throws InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool();
        clients.forEach(client -> threads.execute(() -> client.close(Duration.ZERO)));
        threads.shutdown();
        boolean _ = threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    }

    private RaftLockClient client(List<String> endpoints, String name) {
        RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints(endpoints.toArray(String[]::new))
                        .sessionTtl(TTL)
                        .clientName(name)
                        .build();
        clients.add(client);
        client.addSessionListener(
                new SessionListener() {
                    @Override
                    public void onLost(LossReason reason) {
                        sessionsLost.incrementAndGet();
                    }
                });
        return client;
    }

    private List<LockGrant> holdLocks(List<String> endpoints) {
        List<LockGrant> held = new ArrayList<>();
        for (int i = 0; i < IDLE_SESSIONS; i++) {
            held.add(client(endpoints, "idle-" + i).lock("held/" + i).acquire());
        }
        return held;
    }

    private List<Callable<PeerLock>> callers(List<String> endpoints) {
        List<RaftLockClient> busy = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            busy.add(client(endpoints, "busy-" + i));
        }
        List<TokenOrder> orders = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            orders.add(new TokenOrder(disorder));
        }
        List<Callable<PeerLock>> callers = new ArrayList<>();
        for (int i = 0; i < CALLERS; i++) {
            // The two callers of a lock have different clients.
            RaftLockClient client = busy.get((i + i / LOCKS) % CLIENTS);
            int lock = i % LOCKS;
            callers.add(() -> orders.get(lock).checked(client.lock("members/" + lock)));
        }
        return callers;
    }

    private void changeAll(ClusterOperator operator, GrantWatch watch) throws InterruptedException {
        for (String id : List.of("n1", "n2", "n3")) {
            NodeProcess next = cluster.layOutNext();
            change(new Replace(id, next.spec().asMember()), List.of(next), operator, watch);
            awaitRemoved(id);
        }
        for (int i = 0; i < 2; i++) {
            NodeProcess next = cluster.layOutNext();
            change(new Add(next.spec().asMember()), List.of(next), operator, watch);
        }
        for (String id : List.of("n4", "n5")) {
            change(new Remove(id), List.of(), operator, watch);
            awaitRemoved(id);
        }
    }

    private void change(
            MembershipChange change,
            List<NodeProcess> started,
            ClusterOperator operator,
            GrantWatch watch)
            throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(STEADY_MILLIS);
        watch.awaitGrants(CHANGE_BOUND);
        watch.forget();
        for (NodeProcess node : started) {
            node.start();
            Await.until(node.spec().id() + " listens", START_BOUND, () -> isListening(node));
        }
        long begin = System.nanoTime();
        operator.change(change, CHANGE_BOUND, answer -> {});
        Duration took = Duration.ofNanos(System.nanoTime() - begin);
        watch.awaitGrants(CHANGE_BOUND);
        Duration longestWait = Duration.ofNanos(watch.longestGapNanos());
        changes.add(new MembersReport.Change(name(change), took, longestWait));
        out.printf(
                "%s: %d ms, longest time without a grant %d ms%n",
                name(change), took.toMillis(), longestWait.toMillis());
    }

    private static boolean isListening(NodeProcess node) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.spec().raftPort())) {
            return socket.isConnected();
        } catch (IOException notYet) {
            return false;
        }
    }

    private void awaitRemoved(String id) {
        int exitCode = cluster.node(id).awaitExit(START_BOUND);
        if (exitCode != REMOVED) {
            out.printf("%s was removed, and exited with code %d%n", id, exitCode);
            wrongExits++;
        }
    }

    private static String name(MembershipChange change) {
        if (change instanceof Replace replace) {
            return "replace %s by %s".formatted(replace.id(), replace.by().id());
        }
        return change instanceof Add add
                ? "add " + add.member().id()
                : "remove " + ((Remove) change).id();
    }
}
