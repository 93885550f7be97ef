package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import org.jspecify.annotations.Nullable;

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

    /**
     * A request of a client, which takes effect at most once by its number.
     *
     * @param request a count-down or a resize is always in its form with a lifetime, which may be 0
     */
    record Numbered(Request.Numbered request) implements Command {
        public Numbered {
            if (request instanceof Request.CountDown down) {
                request =
                        new Request.CountDownWithLifetime(
                                down.session(),
                                down.number(),
                                down.answeredUpTo(),
                                down.name(),
                                down.count(),
                                down.by(),
                                0);
            } else if (request instanceof Request.ResizeSemaphore resize) {
                request =
                        new Request.ResizeWithLifetime(
                                resize.session(),
                                resize.number(),
                                resize.answeredUpTo(),
                                resize.name(),
                                resize.permits(),
                                0);
            }
        }

        @Override
        public Kind kind() {
            return switch (request.operation()) {
                case ACQUIRE -> kindOfAcquire(((Request.Acquire) request).lock());
                case CANCEL_ACQUIRE -> Kind.CANCEL_ACQUIRE;
                case RELEASE -> Kind.RELEASE;
                case EXTEND_HOLD -> Kind.EXTEND_HOLD;
                case DETACH_HOLD -> Kind.DETACH_HOLD;
                case TAKE_UP -> Kind.TAKE_UP;
                case RENEW_TOKENS -> Kind.RENEW_TOKENS;
                case RESIZE ->
                        ((Request.ResizeWithLifetime) request).lifetimeMillis() == 0
                                ? Kind.RESIZE_SEMAPHORE
                                : Kind.RESIZE_WITH_LIFETIME;
                case COUNT_DOWN ->
                        ((Request.CountDownWithLifetime) request).lifetimeMillis() == 0
                                ? Kind.COUNT_DOWN
                                : Kind.COUNT_DOWN_WITH_LIFETIME;
                case DELETE -> Kind.DELETE;
            };
        }

        private static Kind kindOfAcquire(LockRequest lock) {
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

        /** Returns the locks for which the request needs the right to acquire. */
        public List<LockName> used() {
            return switch (request.operation()) {
                case ACQUIRE -> ((Request.Acquire) request).lock().names();
                case TAKE_UP -> ((Request.TakeUp) request).lock().names();
                case CANCEL_ACQUIRE, RELEASE -> List.of();
                case EXTEND_HOLD -> List.of(((Request.ExtendHold) request).name());
                case DETACH_HOLD -> List.of(((Request.DetachHold) request).name());
                case RENEW_TOKENS -> List.of(((Request.RenewTokens) request).name());
                case RESIZE -> List.of(((Request.ResizeWithLifetime) request).name());
                case COUNT_DOWN -> List.of(((Request.CountDownWithLifetime) request).name());
                case DELETE -> List.of(((Request.Delete) request).name());
            };
        }
    }

    static Numbered of(Request.Numbered request) {
        return new Numbered(request);
    }

    /**
     * Returns the client's request that a {@link Numbered} command carries; null for all others.
     */
    default Request.@Nullable Numbered request() {
        return null;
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
