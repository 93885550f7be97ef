package io.raftlock.cli;

import io.raftlock.cli.run.Wanted;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.RaftLockClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

/** The options of {@code run} that choose another kind of lock than a mutex; at most one. */
final class RunMode {
    @Option(
            names = {"-s", "--shared"},
            description = "Take the read lock of a read-write lock, together with other readers.")
    private boolean isShared;

    @Option(
            names = {"-x", "--exclusive"},
            description = "Take its write lock, which keeps out readers and writers.")
    private boolean isExclusive;

    @Option(
            names = "--permits",
            paramLabel = "N",
            description = "Let N commands run at a time: take one permit of a semaphore of N.")
    private @Nullable Integer permits;

    Wanted of(RaftLockClient client, String name, AcquireOptions options) {
        if (permits != null) {
            return Wanted.permit(client.semaphore(name, permits), options);
        }
        if (isShared) {
            return Wanted.lock(client.readWriteLock(name).readLock(), options);
        }
        return Wanted.lock(
                isExclusive ? client.readWriteLock(name).writeLock() : client.lock(name), options);
    }
}
