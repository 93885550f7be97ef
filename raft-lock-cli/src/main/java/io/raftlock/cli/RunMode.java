package io.raftlock.cli;

import io.raftlock.cli.run.Wanted;
import io.raftlock.client.AcquireOptions;
import io.raftlock.client.RaftLockClient;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

/** The mutually exclusive options of {@code run} that select a kind of lock other than a mutex. */
final class RunMode {
    @Option(
            names = {"-s", "--shared"},
            description = "Acquire the read lock of a read-write lock, shared with other readers.")
    private boolean isShared;

    @Option(
            names = {"-x", "--exclusive"},
            description = "Acquire the write lock, which excludes readers and other writers.")
    private boolean isExclusive;

    @Option(
            names = "--permits",
            paramLabel = "N",
            description =
                    "Let N commands run at a time: acquire one permit of a semaphore with N"
                            + " permits.")
    private @Nullable Integer permits;

    /** Returns the lock or semaphore permit to acquire, which is a mutex if no option is given. */
    Wanted selectLock(RaftLockClient client, String name, AcquireOptions options) {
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
