package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.KindTable;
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

/** A state machine command, as stored in the log. */
public sealed interface Command {

    /**
     * Opens a session.
     *
     * @param user the id of the session's user
     */
    record OpenSession(SessionSecret secret, long ttlMillis, ClientMetadata metadata, long user)
            implements Command {
        /** Creates the command for an unauthenticated client. */
        public OpenSession(SessionSecret secret, long ttlMillis, ClientMetadata metadata) {
            this(secret, ttlMillis, metadata, User.ANYONE.id());
        }

        @Override
        public Kind kind() {
            return user == User.ANYONE.id() ? Kind.OPEN_SESSION : Kind.OPEN_SESSION_OF_USER;
        }
    }

    record CloseSession(SessionId session, SessionSecret secret) implements Command {}

    /**
     * Expires a session that has been silent for its whole TTL.
     *
     * @param lastCommand the position of the session's last command known to the leader; a later
     *     command proves that the session is alive
     */
    record ExpireSession(SessionId session, long lastCommand) implements Command {}

    /**
     * Records how much of a session's TTL has passed, so that the next leader grants only the rest
     * instead of a full TTL.
     *
     * @param lastCommand as in {@link ExpireSession}
     * @param silentMillis the time since the leader last heard from the session
     */
    record CheckpointTtl(SessionId session, long lastCommand, long silentMillis)
            implements Command {}

    /** Clears the checkpoint of a session that is active again, restoring its full TTL. */
    record ResetTtl(SessionId session) implements Command {}

    /**
     * Deletes any latch, resized semaphore or reservation that is stored under this name, on behalf
     * of an operator.
     *
     * @param graceMillis how long a reservation lasts at most. With {@link
     *     Request.ForceRelease#UNTIL_HEARD}, a reservation is refused
     */
    record ForceDelete(LockName name, long graceMillis) implements Command {

        public ForceDelete(LockName name) {
            this(name, Request.ForceRelease.UNTIL_HEARD);
        }

        @Override
        public Kind kind() {
            return graceMillis == Request.ForceRelease.UNTIL_HEARD
                    ? Kind.FORCE_DELETE
                    : Kind.FORCE_DELETE_WITH_GRACE;
        }
    }

    /**
     * Marks a session as ending, on behalf of an operator; see {@link SessionEndings}.
     *
     * @param graceMillis how long its holds last at most, or {@link
     *     Request.ForceRelease#UNTIL_HEARD}
     */
    record EndSession(SessionId session, long graceMillis) implements Command {}

    /**
     * Starts the {@link PendingDeadlines} that the leader had applied when it proposed this.
     *
     * @param appliedIndex the leader's last applied entry at that time
     */
    record StartDeadlines(long appliedIndex) implements Command {}

    /**
     * Ends the lock's holds that have this token and have reached their time limit on the cluster
     * clock. Holds share a token only if they were granted together.
     */
    record ExpireHold(LockName name, long token) implements Command {}

    /**
     * Writes a timestamp to the log. This advances the cluster clock and resumes {@link Deferred}
     * work.
     */
    record Stamp() implements Command {}

    /**
     * Records that all members can read this format of entries and snapshots.
     *
     * <p>The state keeps one format number for the whole cluster. The format of each member is not
     * recorded, because no decision depends on it, and recording it would require a command that
     * older versions cannot read.
     */
    record RaiseFormat(int format) implements Command {}

    /**
     * Replaces the membership, unless it has changed in the meantime.
     *
     * @param membership the new membership, carrying the version of the one that it replaces
     */
    record SetMembership(Membership membership) implements Command {}

    /**
     * Restarts the restore grace period, unless a session is open.
     *
     * @param tokenFloor an exclusive lower bound for all later tokens
     */
    record RestartGrace(long tokenFloor, long graceMillis) implements Command {}

    /**
     * Changes a user or its rights.
     *
     * @param graceMillis as in {@link EndSession}, for the sessions that the change ends
     */
    record ChangeUser(UserChange change, long graceMillis) implements Command {

        public ChangeUser(UserChange change) {
            this(change, Request.ForceRelease.UNTIL_HEARD);
        }

        @Override
        public Kind kind() {
            return graceMillis == Request.ForceRelease.UNTIL_HEARD
                    ? Kind.CHANGE_USER
                    : Kind.CHANGE_USER_WITH_GRACE;
        }
    }

    /**
     * Revokes a lock from its holders on behalf of an operator.
     *
     * @param token the token of the holds to end, or 0 for all
     * @param graceMillis the revocation grace period, in which the holders may finish, or {@link
     *     Request.ForceRelease#UNTIL_HEARD}
     * @param session the session whose holds to end, or id 0 for any
     */
    record ForceRelease(
            LockName name, long token, long graceMillis, String reason, SessionId session)
            implements Command {
        public ForceRelease(LockName name, long token, long graceMillis, String reason) {
            this(name, token, graceMillis, reason, Claim.NO_SESSION);
        }

        boolean namesSession() {
            return !session.equals(Claim.NO_SESSION);
        }

        /** Whether the hold matches this command's token and session. */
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

    /** Sets how long the keys of the Redis port may live. */
    record SetKeyLimits(KeyLimits limits) implements Command {
        @Override
        public Kind kind() {
            return limits.equals(new KeyLimits(limits.graceMillis(), limits.allowsNoExpiry()))
                    ? Kind.SET_KEY_LIMITS
                    : Kind.SET_KEY_LIMITS_WITH_GRACE;
        }
    }

    /**
     * Attaches a sender and a reason to a command that may end holds. Both are only recorded in the
     * lock history; the effect is that of the wrapped command.
     */
    record Attributed(String user, String reason, Command command) implements Command {
        public Attributed {
            Invariant.check(
                    mayCarry(command.kind()), "only an operator's command may be attributed");
        }

        /**
         * Wraps a close command to record that the client itself gave up on the session's lease. An
         * empty user name marks this case.
         */
        public static Attributed givenUp(CloseSession close) {
            return new Attributed("", "", close);
        }

        /** Whether this command closes a session whose client gave up on its lease. */
        boolean isGivenUp() {
            return user.isEmpty() && command instanceof CloseSession;
        }

        /** Whether an {@code Attributed} command may carry a command of this kind. */
        public static boolean mayCarry(Kind kind) {
            return kind == Kind.FORCE_RELEASE
                    || kind == Kind.FORCE_RELEASE_OF_SESSION
                    || kind == Kind.FORCE_DELETE
                    || kind == Kind.CLOSE_SESSION
                    || kind == Kind.CHANGE_USER
                    || kind == Kind.END_SESSION
                    || kind == Kind.CHANGE_USER_WITH_GRACE
                    || kind == Kind.FORCE_DELETE_WITH_GRACE;
        }

        @Override
        public int requiredFormat() {
            return Math.max(kind().format(), command.requiredFormat());
        }
    }

    /**
     * Tells the lock history how the cluster clock relates to the leader's wall clock. Changes no
     * state.
     *
     * @param afterMillis the cluster time after which the offset applies, for the rest of this term
     * @param offsetMillis the Unix time minus the cluster clock
     */
    record AnnounceClock(long afterMillis, long offsetMillis) implements Command {}

    /** Frees memory by discarding a session's old answers; see {@link AnsweredRequests}. */
    record DiscardAnswers(SessionId session) implements Command {}

    /** An unreadable command in the log. Every node refuses it. */
    record Malformed() implements Command {}

    /** A client request, deduplicated by its number so that it takes effect at most once. */
    record Numbered(Request.Numbered request) implements Command {
        /** Returns the extra options if the request is an acquire. */
        public ExtraTerms extras() {
            return request instanceof Request.Acquire acquire ? acquire.extras() : ExtraTerms.NONE;
        }

        @Override
        public Kind kind() {
            return switch (request) {
                case Request.Acquire acquire -> kindOfAcquire(acquire.lock());
                case Request.Release _ -> Kind.RELEASE;
                case Request.Transact _ -> Kind.TRANSACT;
                case Request.CancelAcquire _ -> Kind.CANCEL_ACQUIRE;
                case Request.ExtendHold _ -> Kind.EXTEND_HOLD;
                case Request.DetachHold _ -> Kind.DETACH_HOLD;
                case Request.TakeUp _ -> Kind.TAKE_UP;
                case Request.RenewTokens _ -> Kind.RENEW_TOKENS;
                case Request.ResizeSemaphore resize ->
                        resize.lifetimeMillis() == 0
                                ? Kind.RESIZE_SEMAPHORE
                                : Kind.RESIZE_WITH_LIFETIME;
                case Request.CountDown countDown ->
                        countDown.lifetimeMillis() == 0
                                ? Kind.COUNT_DOWN
                                : Kind.COUNT_DOWN_WITH_LIFETIME;
                case Request.Delete _ -> Kind.DELETE;
            };
        }

        @Override
        public int requiredFormat() {
            if (request instanceof Request.Transact transact
                    && transact.transaction().usesCounts()) {
                return Snapshot.DISCARDS_FORMAT;
            }
            return request instanceof Request.Transact transact
                            && transact.transaction().comparesVersions()
                    ? Snapshot.NESTING_FORMAT
                    : Math.max(kind().format(), extras().format());
        }

        private Kind kindOfAcquire(LockRequest lock) {
            if (lock.mode().permits() > lock.mode().limit()) {
                return Kind.ACQUIRE_ABOVE_DECLARED;
            }
            if (lock.terms().hasCaching() || !extras().isEmpty()) {
                return Kind.ACQUIRE_WITH_CACHING;
            }
            return lock.mode().equals(LockMode.MUTEX) && lock.terms().equals(AcquireTerms.NONE)
                    ? Kind.ACQUIRE
                    : Kind.ACQUIRE_WITH_OPTIONS;
        }

        /**
         * Returns the locks that the request uses, for access control. The sender must have the
         * right to acquire each of them.
         */
        public List<LockName> used() {
            return switch (request) {
                case Request.Acquire acquire -> acquire.lock().names();
                case Request.Release _, Request.CancelAcquire _ -> List.of();
                case Request.Transact transact -> transact.transaction().keys();
                case Request.TakeUp takeUp -> takeUp.lock().names();
                case Request.ExtendHold extend -> List.of(extend.name());
                case Request.DetachHold detach -> List.of(detach.name());
                case Request.RenewTokens renew -> List.of(renew.name());
                case Request.ResizeSemaphore resize -> List.of(resize.name());
                case Request.CountDown countDown -> List.of(countDown.name());
                case Request.Delete delete -> List.of(delete.name());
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

    default Kind kind() {
        return Kind.TABLE.kindOf(this);
    }

    /** The first format of entries and snapshots that supports this command. */
    default int requiredFormat() {
        return kind().format();
    }

    /**
     * The kinds of command, each with its code in the log, the format that introduced it, and the
     * record class that holds its data.
     */
    enum Kind {
        OPEN_SESSION(1, 1, OpenSession.class),
        CLOSE_SESSION(2, 1, CloseSession.class),
        EXPIRE_SESSION(3, 1, ExpireSession.class),
        CHECKPOINT_TTL(9, 2, CheckpointTtl.class),
        RESET_TTL(10, 2, ResetTtl.class),
        ACQUIRE(4, 1, Request.Acquire.class),
        CANCEL_ACQUIRE(5, 1, Request.CancelAcquire.class),
        RELEASE(6, 1, Request.Release.class),
        EXPIRE_HOLD(7, 1, ExpireHold.class),
        STAMP(8, 1, Stamp.class),
        RAISE_FORMAT(11, 2, RaiseFormat.class),
        SET_MEMBERSHIP(12, Snapshot.MEMBERSHIP_FORMAT, SetMembership.class),
        /** An acquire with options that format 1 does not support. */
        ACQUIRE_WITH_OPTIONS(13, Snapshot.KINDS_FORMAT, Request.Acquire.class),
        EXTEND_HOLD(14, Snapshot.KINDS_FORMAT, Request.ExtendHold.class),
        DETACH_HOLD(15, Snapshot.KINDS_FORMAT, Request.DetachHold.class),
        /** Turns a reservation (a hold without a session) into a hold of the sender's session. */
        TAKE_UP(16, Snapshot.KINDS_FORMAT, Request.TakeUp.class),
        RESIZE_SEMAPHORE(17, Snapshot.KINDS_FORMAT, Request.ResizeSemaphore.class),
        COUNT_DOWN(18, Snapshot.KINDS_FORMAT, Request.CountDown.class),
        OPEN_SESSION_OF_USER(19, Snapshot.KINDS_FORMAT, OpenSession.class),
        CHANGE_USER(20, Snapshot.KINDS_FORMAT, ChangeUser.class),
        /** An acquire that caches its lock, names cached locks in use, or has extra options. */
        ACQUIRE_WITH_CACHING(21, Snapshot.RECALLS_FORMAT, Request.Acquire.class),
        RENEW_TOKENS(22, Snapshot.RECALLS_FORMAT, Request.RenewTokens.class),
        FORCE_RELEASE(23, Snapshot.RECALLS_FORMAT, ForceRelease.class),
        SET_QUOTA(24, Snapshot.RECALLS_FORMAT, SetQuota.class),
        /**
         * An acquire that requests more permits than the total that its client declares for the
         * semaphore.
         */
        ACQUIRE_ABOVE_DECLARED(25, Snapshot.LIFETIMES_FORMAT, Request.Acquire.class),
        RESIZE_WITH_LIFETIME(26, Snapshot.LIFETIMES_FORMAT, Request.ResizeSemaphore.class),
        COUNT_DOWN_WITH_LIFETIME(27, Snapshot.LIFETIMES_FORMAT, Request.CountDown.class),
        DELETE(28, Snapshot.LIFETIMES_FORMAT, Request.Delete.class),
        FORCE_DELETE(29, Snapshot.LIFETIMES_FORMAT, ForceDelete.class),
        FORCE_RELEASE_OF_SESSION(30, Snapshot.LIFETIMES_FORMAT, ForceRelease.class),
        /** Sets a quota on stored state: latches or resized semaphores. */
        SET_QUOTA_OF_STORED(31, Snapshot.LIFETIMES_FORMAT, SetQuota.class),
        RESTART_GRACE(32, Snapshot.LIFETIMES_FORMAT, RestartGrace.class),
        TRANSACT(33, Snapshot.LIFETIMES_FORMAT, Request.Transact.class),
        SET_KEY_LIMITS(34, Snapshot.LIFETIMES_FORMAT, SetKeyLimits.class),
        ATTRIBUTED(35, Snapshot.NESTING_FORMAT, Attributed.class),
        ANNOUNCE_CLOCK(36, Snapshot.NESTING_FORMAT, AnnounceClock.class),
        /**
         * Sets the limits for Redis keys, along with a default restore grace period that differs
         * from their maximum TTL.
         */
        SET_KEY_LIMITS_WITH_GRACE(37, Snapshot.NESTING_FORMAT, SetKeyLimits.class),
        DISCARD_ANSWERS(38, Snapshot.DISCARDS_FORMAT, DiscardAnswers.class),
        END_SESSION(39, Snapshot.ENDINGS_FORMAT, EndSession.class),
        CHANGE_USER_WITH_GRACE(40, Snapshot.ENDINGS_FORMAT, ChangeUser.class),
        FORCE_DELETE_WITH_GRACE(41, Snapshot.ENDINGS_FORMAT, ForceDelete.class),
        START_DEADLINES(42, Snapshot.ENDINGS_FORMAT, StartDeadlines.class),
        MALFORMED(0, 1, Malformed.class);

        private static final KindTable<Kind> TABLE =
                new KindTable<>(values(), Kind::code, Kind::body);

        private final int code;
        private final int format;
        private final Class<?> body;

        Kind(int code, int format, Class<?> body) {
            this.code = code;
            this.format = format;
            this.body = body;
        }

        /** Returns the kind with this code, or null. */
        public static @Nullable Kind find(int code) {
            return TABLE.find(code);
        }

        /** Returns the code that identifies this kind in the log. Codes are never reused. */
        public int code() {
            return code;
        }

        /** The first format of entries and snapshots that supports this kind. */
        public int format() {
            return format;
        }

        /**
         * The record whose components are written to the log: the command, or the request it
         * carries.
         */
        public Class<?> body() {
            return body;
        }
    }
}
