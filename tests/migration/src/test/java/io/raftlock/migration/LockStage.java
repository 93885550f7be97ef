package io.raftlock.migration;

enum LockStage {
    OLD,
    BOTH,
    NEW
}
