package io.raftlock.server.raft.storage;

/** Detects Windows, whose file semantics differ from those of POSIX. */
final class Platform {
    static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    private Platform() {}
}
