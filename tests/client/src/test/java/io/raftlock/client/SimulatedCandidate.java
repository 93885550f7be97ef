package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;

/** A candidate of the election "k" that records what it is told. */
final class SimulatedCandidate implements LeaderListener {
    final RaftLockClient client;
    final Candidate campaign;

    /** The calls of the listener, in order. */
    final List<String> events = new ArrayList<>();

    final List<FencingToken> tokens = new ArrayList<>();

    /** What the listener does. */
    Runnable whenElected = () -> {};

    Runnable whenRevoked = () -> {};

    boolean leads;

    SimulatedCandidate(RaftLockClient client, AcquireOptions options) {
        this.client = client;
        campaign = client.election("k").campaign(this, options);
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
}
