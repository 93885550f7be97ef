package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import java.util.List;

/** A command to the state machine, as the log has it. */
public sealed interface Command {

    /**
     * Opens a session.
     *
     * @param user id of the user that it belongs to
     */
    record OpenSession(SessionSecret secret, long ttlMillis, ClientMetadata metadata, long user)
            implements Command {
        /** Makes the command of a client that has shown no credentials. */
        public OpenSession(SessionSecret secret, long ttlMillis, ClientMetadata metadata) {
            this(secret, ttlMillis, metadata, User.ANYONE.id());
        }

        @Override
        public Kind kind() {
            return user == User.ANYONE.id() ? Kind.OPEN_SESSION : Kind.OPEN_SESSION_OF_USER;
        }
    }

    record CloseSession(SessionId session, SessionSecret secret) implements Command {
        @Override
        public Kind kind() {
            return Kind.CLOSE_SESSION;
        }
    }

    /**
     * The leader has heard nothing from the session for its whole TTL.
     *
     * @param lastCommand position of the last command of the session that the leader knew of; a
     *     later one proves that the session is alive
     */
    record ExpireSession(SessionId session, long lastCommand) implements Command {
        @Override
        public Kind kind() {
            return Kind.EXPIRE_SESSION;
        }
    }

    /**
     * Records how much of a session's TTL has passed, so that the next leader grants only the rest
     * instead of a full TTL.
     *
     * @param lastCommand as in {@link ExpireSession}
     * @param silentMillis for how long the leader has heard nothing from the session
     */
    record CheckpointTtl(SessionId session, long lastCommand, long silentMillis)
            implements Command {
        @Override
        public Kind kind() {
            return Kind.CHECKPOINT_TTL;
        }
    }

    /** Clears the checkpoint of a session that was heard again: it has its full TTL. */
    record ResetTtl(SessionId session) implements Command {
        @Override
        public Kind kind() {
            return Kind.RESET_TTL;
        }
    }

    /**
     * Asks for a lock.
     *
     * @param number of the request in its session, used once
     * @param answeredUpTo the client has the answers of all its requests up to this number
     * @param queue whether to wait when the lock is taken
     */
    record Acquire(
            SessionId session, long number, long answeredUpTo, boolean queue, LockRequest lock)
            implements Numbered {
        @Override
        public Kind kind() {
            if (lock.terms().hasCaching()) {
                return Kind.ACQUIRE_WITH_CACHING;
            }
            return lock.mode().equals(LockMode.MUTEX) && lock.terms().equals(AcquireTerms.NONE)
                    ? Kind.ACQUIRE
                    : Kind.ACQUIRE_WITH_OPTIONS;
        }

        @Override
        public List<LockName> used() {
            return lock.names();
        }
    }

    /** Cancels the acquire of that number, whether it waits, holds, or has yet to arrive. */
    record CancelAcquire(SessionId session, long number, long answeredUpTo, long acquireNumber)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.CANCEL_ACQUIRE;
        }

        @Override
        public List<LockName> used() {
            return List.of();
        }
    }

    record Release(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.RELEASE;
        }

        @Override
        public List<LockName> used() {
            return List.of();
        }
    }

    /**
     * Sets another end for a hold.
     *
     * @param holdMillis from now on
     */
    record ExtendHold(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token,
            long holdMillis)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.EXTEND_HOLD;
        }

        @Override
        public List<LockName> used() {
            return List.of(name);
        }
    }

    /**
     * Replaces the hold of a mutex by a reservation.
     *
     * @param reservedMillis from now on
     * @param secret with which the lock can be taken up, not 0
     */
    record DetachHold(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token,
            long reservedMillis,
            long secret)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.DETACH_HOLD;
        }

        @Override
        public List<LockName> used() {
            return List.of(name);
        }
    }

    /**
     * Acquires a lock that was detached.
     *
     * @param token of the hold that was detached
     */
    record TakeUp(
            SessionId session,
            long number,
            long answeredUpTo,
            LockRequest lock,
            long token,
            long secret)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.TAKE_UP;
        }

        @Override
        public List<LockName> used() {
            return lock.names();
        }
    }

    /** Sets the permits of a semaphore, for good. */
    record ResizeSemaphore(
            SessionId session, long number, long answeredUpTo, LockName name, int permits)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.RESIZE_SEMAPHORE;
        }

        @Override
        public List<LockName> used() {
            return List.of(name);
        }
    }

    /**
     * Counts a latch down.
     *
     * @param by how much; 0 only asks
     */
    record CountDown(
            SessionId session, long number, long answeredUpTo, LockName name, int count, int by)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.COUNT_DOWN;
        }

        @Override
        public List<LockName> used() {
            return List.of(name);
        }
    }

    /**
     * The leases of all holds of the lock with this token have run out on the cluster clock. Only
     * holds that were granted together have the same token.
     */
    record ExpireHold(LockName name, long token) implements Command {
        @Override
        public Kind kind() {
            return Kind.EXPIRE_HOLD;
        }
    }

    /** Does nothing: the stamp of its entry advances the cluster clock. */
    record Stamp() implements Command {
        @Override
        public Kind kind() {
            return Kind.STAMP;
        }
    }

    /**
     * All members can read this format of entries and snapshots.
     *
     * <p>One number for the cluster and not one for each member: that is all anybody decides by,
     * and it needs no command that an older version cannot read.
     */
    record RaiseFormat(int format) implements Command {
        @Override
        public Kind kind() {
            return Kind.RAISE_FORMAT;
        }
    }

    /**
     * Sets who belongs to the cluster, unless that has changed meanwhile.
     *
     * @param membership whose version is that of the membership it replaces
     */
    record SetMembership(Membership membership) implements Command {
        @Override
        public Kind kind() {
            return Kind.SET_MEMBERSHIP;
        }
    }

    /** Changes a user and what it may do. */
    record ChangeUser(UserChange change) implements Command {
        @Override
        public Kind kind() {
            return Kind.CHANGE_USER;
        }
    }

    /** Asks for new spare tokens of a cached lock. */
    record RenewTokens(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token)
            implements Numbered {
        @Override
        public List<LockName> used() {
            return List.of(name);
        }

        @Override
        public Kind kind() {
            return Kind.RENEW_TOKENS;
        }
    }

    /**
     * An operator takes a lock from its holders.
     *
     * @param token of the holds to end, or 0 for all
     * @param graceMillis in which they may finish
     */
    record ForceRelease(LockName name, long token, long graceMillis, String reason)
            implements Command {
        boolean isFor(Grant hold) {
            return token == 0 || (hold.token() <= token && token <= hold.lastToken());
        }

        @Override
        public Kind kind() {
            return Kind.FORCE_RELEASE;
        }
    }

    /** Sets or removes a quota. */
    record SetQuota(Quota quota) implements Command {

        @Override
        public Kind kind() {
            return Kind.SET_QUOTA;
        }
    }

    /** Bytes in the log that are not a command: refused, on every node alike. */
    record Malformed() implements Command {
        @Override
        public Kind kind() {
            return Kind.MALFORMED;
        }
    }

    /** A request of a client, which takes effect at most once by its number. */
    sealed interface Numbered extends Command {
        SessionId session();

        long number();

        long answeredUpTo();

        /** Returns the locks that only those may name who may acquire them. */
        List<LockName> used();
    }

    Kind kind();

    enum Kind {
        OPEN_SESSION(1),
        CLOSE_SESSION(1),
        EXPIRE_SESSION(1),
        CHECKPOINT_TTL(2),
        RESET_TTL(2),
        ACQUIRE(1),
        CANCEL_ACQUIRE(1),
        RELEASE(1),
        EXPIRE_HOLD(1),
        STAMP(1),
        RAISE_FORMAT(2),
        SET_MEMBERSHIP(Snapshot.MEMBERSHIP_FORMAT),
        /** An acquire of what the first format does not have. */
        ACQUIRE_WITH_OPTIONS(Snapshot.KINDS_FORMAT),
        EXTEND_HOLD(Snapshot.KINDS_FORMAT),
        DETACH_HOLD(Snapshot.KINDS_FORMAT),
        TAKE_UP(Snapshot.KINDS_FORMAT),
        RESIZE_SEMAPHORE(Snapshot.KINDS_FORMAT),
        COUNT_DOWN(Snapshot.KINDS_FORMAT),
        OPEN_SESSION_OF_USER(Snapshot.KINDS_FORMAT),
        CHANGE_USER(Snapshot.KINDS_FORMAT),
        /** An acquire that caches its lock, or names cached locks in use. */
        ACQUIRE_WITH_CACHING(Snapshot.RECALLS_FORMAT),
        RENEW_TOKENS(Snapshot.RECALLS_FORMAT),
        FORCE_RELEASE(Snapshot.RECALLS_FORMAT),
        SET_QUOTA(Snapshot.RECALLS_FORMAT),
        MALFORMED(1);

        private final int format;

        Kind(int format) {
            this.format = format;
        }

        /** The first format of entries and snapshots that has this kind. */
        public int format() {
            return format;
        }
    }
}
