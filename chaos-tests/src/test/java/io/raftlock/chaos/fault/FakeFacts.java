package io.raftlock.chaos.fault;

import java.util.HashSet;
import java.util.Set;

/** Nodes that report what a test has set. */
final class FakeFacts implements NodeFacts {
    final Set<String> leaderless = new HashSet<>();
    boolean participates = true;
    long applied;
    long loaded;

    @Override
    public long appliedIndex(String node) {
        return applied;
    }

    @Override
    public boolean hasParticipated(String node, long sinceNanos) {
        return participates;
    }

    @Override
    public boolean knowsLeader(String node) {
        return !leaderless.contains(node);
    }

    @Override
    public long loadedSnapshot(String node) {
        return loaded;
    }
}
