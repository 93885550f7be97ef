package io.raftlock.cli.run;

import io.raftlock.client.FencingToken;

/** Receives the events of a command that runs under a lock. */
public interface RunListener {
    /** Called when another owner holds the lock and the wait begins. */
    void waiting();

    /** Called just before the command starts, with its process id. */
    void started(FencingToken token, long pid);

    /** Called when the command is losing the lock, and is therefore being terminated. */
    void losing(String why);

    /** Called after {@link #ended} if the release shows that the lock had been lost. */
    void lostBeforeRelease(String why);

    /** Called if the lock was not acquired in time. The command has not run. */
    void notAcquired();

    /**
     * Called if the run is abandoned before the command starts, for a reason other than another
     * owner holding the lock.
     */
    void abandoned(String why);

    /** Called once the command and all its processes have exited. */
    void ended(int exitCode);
}
