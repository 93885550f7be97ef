package io.raftlock.server.lock;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;

/**
 * Who is releasing a hold by force, and why. The history needs that when the hold ends.
 *
 * @param name the name of the hold's first lock, which alone identifies a reservation
 * @param number the request number of the hold's acquire
 */
public record ForcedRelease(LockName name, SessionId session, long number, Operator operator) {}
