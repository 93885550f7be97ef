package io.raftlock.cli.run;

import io.raftlock.client.FencingToken;

/** Hears how a command under a lock gets on. */
public interface RunListener {
    /** Somebody else has the lock. */
    void waiting();

    /** The command is about to begin, as that process. */
    void started(FencingToken token, long pid);

    /** The command is being ended because it cannot keep the lock. */
    void losing(String why);

    /** The time to wait is over, and the command has not run. */
    void notAcquired();

    /** The command has not run, for another reason than a lock that is taken. */
    void abandoned(String why);

    /** The command has ended with that exit code, and so have all its processes. */
    void ended(int exitCode);
}
