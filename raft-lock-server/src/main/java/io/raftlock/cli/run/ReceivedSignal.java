package io.raftlock.cli.run;

/**
 * A signal that one of the processes of {@code run} has received.
 *
 * @param isBroadcast whether it is known to have been sent to every process, as systemd does
 */
record ReceivedSignal(PassedSignal signal, boolean isBroadcast) {}
