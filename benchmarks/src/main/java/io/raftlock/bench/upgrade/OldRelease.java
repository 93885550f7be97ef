package io.raftlock.bench.upgrade;

import io.raftlock.client.RaftLockClient;

import java.util.stream.Stream;

/** What the release to upgrade from can do, judging by its client on the class path. */
final class OldRelease {
    /** Version 0.1 has only mutexes: no other locks, users, backups or commands for operators. */
    static final boolean HAS_ONLY_MUTEXES =
            Stream.of(RaftLockClient.class.getMethods())
                    .noneMatch(method -> method.getName().equals("semaphore"));

    private OldRelease() {}
}
