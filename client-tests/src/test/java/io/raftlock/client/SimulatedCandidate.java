package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.internal.base.Callbacks;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.locks.Campaign;
import io.raftlock.client.internal.locks.ClusterLock;
import io.raftlock.client.internal.locks.Role;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** A candidate with a client and a thread of its own, under the virtual clock of the test. */
final class SimulatedCandidate implements LeaderListener, AutoCloseable {
    final RaftLockClient client;
    final Campaign campaign;

    /** The calls of the listener, in order. */
    final List<String> events = new ArrayList<>();

    final List<FencingToken> tokens = new ArrayList<>();

    /** What the listener does. */
    Runnable whenElected = () -> {};

    Runnable whenRevoked = () -> {};

    boolean leads;
    private final Caller thread;

    SimulatedCandidate(
            RaftLockClient client, String name, SimulatedLoop loop, AcquireOptions options)
            throws InterruptedException {
        this(client, name, loop, options, Role.Listening::new);
    }

    /**
     * @param role makes what the candidate does as the leader
     */
    SimulatedCandidate(
            RaftLockClient client,
            String name,
            SimulatedLoop loop,
            AcquireOptions options,
            Function<LeaderListener, Role> role)
            throws InterruptedException {
        this.client = client;
        campaign =
                new Campaign(
                        (ClusterLock) client.lock(name),
                        options,
                        role.apply(this),
                        new ClientContext(
                                null,
                                TestPlatform.of(loop, null, 1),
                                new Callbacks(loop, "test", loop.callbackExecutor()),
                                null,
                                null));
        thread = new Caller(loop);
        thread.start(Executors.callable(campaign));
    }

    @Override
    public void onElected(FencingToken token) {
        assertThat(leads).as("elected twice").isFalse();
        leads = true;
        events.add("elected");
        tokens.add(token);
        whenElected.run();
    }

    @Override
    public void onRevoked() {
        assertThat(leads).as("revoked without an election").isTrue();
        events.add("revoked");
        whenRevoked.run();
        leads = false;
    }

    /** Lets the candidate do all that it has to do before time moves on. */
    void tick() {
        thread.tick();
    }

    @Override
    public void close() throws InterruptedException {
        thread.close();
    }
}
