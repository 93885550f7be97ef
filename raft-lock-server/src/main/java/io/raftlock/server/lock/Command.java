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
            if (lock.mode().permits() > lock.mode().limit()) {
                return Kind.ACQUIRE_ABOVE_DECLARED;
            }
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

    /**
     * Sets the permits of a semaphore.
     *
     * @param lifetimeMillis after which the number is deleted; 0 leaves its end as it is
     */
    record ResizeSemaphore(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            int permits,
            long lifetimeMillis)
            implements Numbered {
        public ResizeSemaphore(
                SessionId session, long number, long answeredUpTo, LockName name, int permits) {
            this(session, number, answeredUpTo, name, permits, 0);
        }

        @Override
        public Kind kind() {
            return lifetimeMillis == 0 ? Kind.RESIZE_SEMAPHORE : Kind.RESIZE_WITH_LIFETIME;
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
     * @param lifetimeMillis after which the latch is deleted; 0 leaves its end as it is
     */
    record CountDown(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            int count,
            int by,
            long lifetimeMillis)
            implements Numbered {
        public CountDown(
                SessionId session,
                long number,
                long answeredUpTo,
                LockName name,
                int count,
                int by) {
            this(session, number, answeredUpTo, name, count, by, 0);
        }

        @Override
        public Kind kind() {
            return lifetimeMillis == 0 ? Kind.COUNT_DOWN : Kind.COUNT_DOWN_WITH_LIFETIME;
        }

        @Override
        public List<LockName> used() {
            return List.of(name);
        }
    }

    /** Deletes a latch, or the number that was set for a semaphore. */
    record Delete(
            SessionId session, long number, long answeredUpTo, LockName name, LockMode.Kind of)
            implements Numbered {
        @Override
        public Kind kind() {
            return Kind.DELETE;
        }

        @Override
        public List<LockName> used() {
            return List.of(name);
        }
    }

    /** An operator deletes the latch, the resized number and the reservation of a name. */
    record ForceDelete(LockName name) implements Command {
        @Override
        public Kind kind() {
            return Kind.FORCE_DELETE;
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

    /** Advances the cluster clock by the stamp of its entry, and goes on with deferred work. */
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

    /**
     * Starts the grace period of a restored cluster again, unless it has a session.
     *
     * @param tokenFloor all later tokens are above it
     */
    record RestartGrace(long tokenFloor, long graceMillis) implements Command {
        @Override
        public Kind kind() {
            return Kind.RESTART_GRACE;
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
     * @param session whose holds to end, or one with the id 0 for any
     */
    record ForceRelease(
            LockName name, long token, long graceMillis, String reason, SessionId session)
            implements Command {
        public ForceRelease(LockName name, long token, long graceMillis, String reason) {
            this(name, token, graceMillis, reason, Claim.NOBODY);
        }

        boolean namesSession() {
            return !session.equals(Claim.NOBODY);
        }

        boolean isFor(Grant hold) {
            return (token == 0 || (hold.token() <= token && token <= hold.lastToken()))
                    && (!namesSession() || session.equals(hold.claim().session()));
        }

        @Override
        public Kind kind() {
            return namesSession() ? Kind.FORCE_RELEASE_OF_SESSION : Kind.FORCE_RELEASE;
        }
    }

    /** Sets or removes a quota. */
    record SetQuota(Quota quota) implements Command {

        @Override
        public Kind kind() {
            return quota.resource() == Quota.Resource.LATCHES
                            || quota.resource() == Quota.Resource.SEMAPHORES
                    ? Kind.SET_QUOTA_OF_STORED
                    : Kind.SET_QUOTA;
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
        /** An acquire of more permits than its client declares for the semaphore. */
        ACQUIRE_ABOVE_DECLARED(Snapshot.LIFETIMES_FORMAT),
        RESIZE_WITH_LIFETIME(Snapshot.LIFETIMES_FORMAT),
        COUNT_DOWN_WITH_LIFETIME(Snapshot.LIFETIMES_FORMAT),
        DELETE(Snapshot.LIFETIMES_FORMAT),
        FORCE_DELETE(Snapshot.LIFETIMES_FORMAT),
        FORCE_RELEASE_OF_SESSION(Snapshot.LIFETIMES_FORMAT),
        /** A quota of latches or of resized semaphores. */
        SET_QUOTA_OF_STORED(Snapshot.LIFETIMES_FORMAT),
        RESTART_GRACE(Snapshot.LIFETIMES_FORMAT),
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
