package io.raftlock.bench.peer;

/** What the timeouts of a system's servers and clients are chosen for. */
public enum Tuning {
    /** Their defaults, which are long: no load leads to an election or a retry. */
    THROUGHPUT,
    /** To detect a failed leader at least as soon as raft-lock does with its defaults. */
    FAILOVER
}
