package io.raftlock.cli.run;

/**
 * A signal that one of the processes of {@code raft-lock run} has received.
 *
 * @param isBroadcast whether the signal is known to have been sent to every process, as when
 *     systemd stops a service
 */
record ReceivedSignal(ForwardedSignal signal, boolean isBroadcast) {}
