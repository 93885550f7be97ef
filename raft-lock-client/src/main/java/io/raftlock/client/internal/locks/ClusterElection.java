package io.raftlock.client.internal.locks;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.Candidate;
import io.raftlock.client.LeaderElection;
import io.raftlock.client.LeaderListener;
import io.raftlock.client.LeaderTask;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockUser;
import io.raftlock.client.internal.calls.Queries;
import io.raftlock.protocol.LockName;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** An election whose leader is the holder of a lock. */
record ClusterElection(LockName lockName, ClusterLock lock, Queries queries, Elections elections)
        implements LeaderElection {

    @Override
    public String name() {
        return lockName.value();
    }

    @Override
    public Candidate campaign(LeaderListener listener, AcquireOptions options) {
        Objects.requireNonNull(listener, "listener");
        Objects.requireNonNull(options, "options");
        return elections.campaign(lock, options, Role.notifying(listener, elections.random()));
    }

    @Override
    public Candidate lead(LeaderTask task, AcquireOptions options) {
        Objects.requireNonNull(task, "task");
        Objects.requireNonNull(options, "options");
        return elections.campaign(lock, options, Role.running(task, elections.random()));
    }

    @Override
    public Optional<LockInfo> leader() {
        return queries.describe(lockName);
    }

    @Override
    public List<LockUser> participants() {
        return queries.details(lockName)
                .map(
                        details ->
                                Stream.concat(
                                        details.holders().stream(), details.waiters().stream()))
                .map(Stream::toList)
                .orElse(List.of());
    }

    @Override
    public Observation observe(Consumer<? super Optional<LockInfo>> observer) {
        Objects.requireNonNull(observer, "observer");
        return elections.observe(lockName, observer);
    }

    @Override
    public String toString() {
        return "LeaderElection[" + name() + "]";
    }
}
