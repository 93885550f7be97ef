package io.raftlock.cli;

import picocli.CommandLine.Parameters;

/** The base class of commands that ask the leader about one lock. */
abstract class OneLockCommand extends LeaderCommand {
    @Parameters(
            paramLabel = "LOCK",
            converter = LockNameConverter.class,
            description = "Name of the lock.")
    String name;
}
