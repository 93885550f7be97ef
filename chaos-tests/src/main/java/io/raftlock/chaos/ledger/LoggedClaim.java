package io.raftlock.chaos.ledger;

import io.raftlock.chaos.history.Event;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.server.lock.Claim;

import java.util.List;

/** What the log says of a claim: that it held its locks, or that it waited for them. */
public sealed interface LoggedClaim permits LoggedHold, LoggedWait {
    Claim claim();

    /** Returns the name of the lock, or those of a set as one text, like calls. */
    default String lock() {
        return String.join(Event.BETWEEN_NAMES, locks());
    }

    default List<String> locks() {
        return claim().lock().names().stream().map(LockName::value).toList();
    }

    /** Whether the lock can have several holds at the same time. */
    default boolean isShared() {
        return claim().lock().mode().kind() != LockMode.Kind.MUTEX;
    }

    /** Whether the claim takes part in early hand-over, so that its token may be a ticket. */
    default boolean isMarked() {
        return claim().extras().earlyHandOver() != 0;
    }

    default long session() {
        return claim().session().value();
    }

    /** Returns the number of the acquire in its session. */
    default long number() {
        return claim().number();
    }
}
