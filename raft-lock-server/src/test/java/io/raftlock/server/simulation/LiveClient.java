package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.Credentials;
import io.raftlock.client.LockGrant;
import io.raftlock.client.RaftLockClient;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A real client with default timeouts that holds a lock of its own, and fails the run if it loses
 * that lock or has too many connections. It has a secret if it uses TLS.
 */
final class LiveClient implements Traffic {
    private static final int MAX_CONNECTIONS = 4;

    /** The client has begun to send on a connection to that node. */
    record Move(long atMillis, SimNetwork.Link link) {}

    final Reach reach;
    final List<Move> moves = new ArrayList<>();
    Consumer<Move> onMove = move -> {};
    RaftLockClient client;

    /** How often it has got a lock in {@link #keepTaking}. */
    long turns;

    private final ReachRun run;
    private final ClientProcess process;
    private final Set<SimNetwork.Link> open = new LinkedHashSet<>();
    private final Set<SimNetwork.Link> welcomed = new LinkedHashSet<>();
    private LockGrant own;
    private long excusedUntilMillis;

    LiveClient(ReachRun run) {
        this.run = run;
        process = new ClientProcess(run.world, run.cluster.network);
        process.traffic = this;
        reach = process.reach;
    }

    void start(long ttlMillis) {
        boolean isDirect = reach.topology == Reach.Topology.ALL_ENDPOINTS;
        start(ttlMillis, isDirect ? run.cluster.addresses() : new String[] {Reach.FRONT});
    }

    void start(long ttlMillis, String... endpoints) {
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(endpoints)
                        .sessionTtl(Duration.ofMillis(ttlMillis))
                        .callbackExecutor(task -> process.application.schedule(task, 0));
        if (reach.hasTls) {
            builder.credentials(new Credentials(SimCluster.USER, "secret"));
        }
        client = process.build(builder);
        hold();
    }

    private void hold() {
        acquire(
                "own-" + process.number,
                grant -> {
                    own = grant;
                    var _ = grant.lost().thenAccept(reason -> guarded(() -> lost(reason)));
                },
                this::hold);
    }

    private void lost(Object reason) {
        require(run.nowMillis() < excusedUntilMillis, "%s loses its lock: %s", this, reason);
        own = null;
        hold();
    }

    boolean holds() {
        return own != null && own.isHeld();
    }

    /** Acquires the lock again and again, and holds it for that long each time. */
    void keepTaking(String name, long holdMillis) {
        Runnable again = () -> keepTaking(name, holdMillis);
        acquire(
                name,
                grant -> {
                    turns++;
                    after(
                            holdMillis,
                            () -> {
                                var _ =
                                        grant.releaseAsync()
                                                .whenComplete((none, failure) -> after(1, again));
                            });
                },
                again);
    }

    void acquire(String name, Consumer<LockGrant> granted, Runnable failed) {
        var _ =
                client.lock(name)
                        .acquireAsync()
                        .whenComplete(
                                (grant, failure) -> {
                                    if (failure == null) {
                                        guarded(() -> granted.accept(grant));
                                    } else {
                                        after(100, failed);
                                    }
                                });
    }

    private void after(long millis, Runnable task) {
        run.world.timeline.inMillis(millis, task);
    }

    private void guarded(Runnable task) {
        run.world.timeline.guard(task);
    }

    /** Lets it lose its lock during that time. */
    void excuseFor(long millis) {
        excusedUntilMillis = run.nowMillis() + millis;
    }

    boolean isConnectedBeyond(SimNode node) {
        return welcomed.stream().anyMatch(link -> link.node != node && link.isWorking());
    }

    void resetConnections() {
        List.copyOf(open).forEach(SimNetwork.Link::reset);
    }

    SimNetwork.Link used() {
        return moves.get(moves.size() - 1).link();
    }

    @Override
    public void opened(SimNetwork.Link link) {
        boolean isSurvey =
                StackWalker.getInstance()
                        .walk(all -> all.anyMatch(f -> f.getClassName().contains("ClusterProbes")));
        if (!isSurvey) {
            open.add(link);
            guarded(
                    () ->
                            require(
                                    open.size() <= MAX_CONNECTIONS,
                                    "too many connections: %s",
                                    open));
        }
    }

    @Override
    public void sent(SimNetwork.Link link, Request request) {
        if (request instanceof Request.Relay) {
            Move move = new Move(run.nowMillis(), link);
            moves.add(move);
            onMove.accept(move);
        }
    }

    @Override
    public void received(SimNetwork.Link link, Response response) {
        if (response instanceof Response.Welcome && open.contains(link)) {
            welcomed.add(link);
        }
    }

    @Override
    public void closed(SimNetwork.Link link) {
        open.remove(link);
        welcomed.remove(link);
    }

    @Override
    public String toString() {
        return "%s (%s, %d ms%s) at %d ms"
                .formatted(
                        process,
                        reach.topology,
                        reach.roundTripMillis,
                        reach.hasTls ? ", TLS" : "",
                        run.nowMillis());
    }
}
