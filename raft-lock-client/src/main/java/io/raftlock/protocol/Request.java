package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A request of a client to a node. Requests that change a session's locks carry a number that the
 * client uses once: a retry under the same number gets the first answer. With {@code answeredUpTo},
 * the client acknowledges the answers of all requests up to that number, so that the cluster need
 * not keep them.
 */
public sealed interface Request {

    /**
     * The first frame of a connection: the versions that the client speaks.
     *
     * @param login as whom it asks, or null. Since version 2
     */
    record Hello(int minVersion, int maxVersion, @Nullable Login login) implements Request {
        public Hello(int minVersion, int maxVersion) {
            this(minVersion, maxVersion, null);
        }

        @Override
        public Kind kind() {
            return Kind.HELLO;
        }
    }

    /**
     * Opens a session. Repeated with the same secret, it is answered with the session that was
     * opened first.
     */
    record OpenSession(SessionSecret secret, long ttlMillis, ClientMetadata metadata)
            implements Request {
        @Override
        public Kind kind() {
            return Kind.OPEN_SESSION;
        }
    }

    /**
     * Attaches this connection to the session: from now on it speaks for the session and receives
     * its pushes.
     */
    record Attach(SessionId session, SessionSecret secret) implements Request {
        @Override
        public Kind kind() {
            return Kind.ATTACH;
        }
    }

    /**
     * Ends the session with all its holds and waits. Needs no attached connection and no number.
     */
    record CloseSession(SessionId session, SessionSecret secret) implements Request {
        @Override
        public Kind kind() {
            return Kind.CLOSE_SESSION;
        }
    }

    /**
     * Keeps the session alive, and asks what has become of acquires that were still queued as far
     * as the client knows. So a grant whose push was lost is late but not lost.
     */
    record KeepAlive(SessionId session, List<Long> pending) implements Request {
        public KeepAlive {
            pending = List.copyOf(pending);
        }

        @Override
        public Kind kind() {
            return Kind.KEEP_ALIVE;
        }
    }

    /**
     * Acquires a lock.
     *
     * @param queue whether to wait in the queue if the lock is taken
     */
    record Acquire(
            SessionId session, long number, long answeredUpTo, boolean queue, LockRequest lock)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.ACQUIRE;
        }

        @Override
        public Kind kind() {
            return lock.isPlain() ? Kind.ACQUIRE : Kind.ACQUIRE_WITH_OPTIONS;
        }

        @Override
        public int requiredVersion() {
            return lock.mode().permits() > lock.mode().limit() ? 3 : kind().version();
        }
    }

    /** Cancels the acquire with that number, whether it waits, holds, or has yet to arrive. */
    record CancelAcquire(SessionId session, long number, long answeredUpTo, long acquireNumber)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.CANCEL_ACQUIRE;
        }

        @Override
        public Kind kind() {
            return Kind.CANCEL_ACQUIRE;
        }
    }

    /** Releases the hold of that lock that was granted with that token. */
    record Release(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.RELEASE;
        }

        @Override
        public Kind kind() {
            return Kind.RELEASE;
        }
    }

    /**
     * Sets another end for a hold. Since version 2.
     *
     * @param holdMillis from when the request takes effect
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
        public Operation operation() {
            return Operation.EXTEND_HOLD;
        }

        @Override
        public Kind kind() {
            return Kind.EXTEND_HOLD;
        }
    }

    /**
     * Leaves a mutex taken though nobody holds it, until somebody takes it up with the secret or
     * the time is over. Since version 2.
     *
     * @param reservedMillis from when the request takes effect
     * @param secret not 0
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
        public Operation operation() {
            return Operation.DETACH_HOLD;
        }

        @Override
        public Kind kind() {
            return Kind.DETACH_HOLD;
        }
    }

    /**
     * Acquires a lock that was detached. Since version 2.
     *
     * @param token of the hold that was detached
     * @param secret with which it was detached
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
        public Operation operation() {
            return Operation.TAKE_UP;
        }

        @Override
        public Kind kind() {
            return Kind.TAKE_UP;
        }
    }

    /**
     * Sets the number of permits of a semaphore, for good and for all clients. Since version 2.
     *
     * @param permits from now on
     */
    record ResizeSemaphore(
            SessionId session, long number, long answeredUpTo, LockName name, int permits)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.RESIZE;
        }

        @Override
        public Kind kind() {
            return Kind.RESIZE_SEMAPHORE;
        }
    }

    /**
     * Counts a latch down, but not below 0. The first request for a latch makes it. Since version
     * 2.
     *
     * @param count of the latch; the same in all requests for it
     * @param by how much; 0 to ask for what remains
     */
    record CountDown(
            SessionId session, long number, long answeredUpTo, LockName name, int count, int by)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.COUNT_DOWN;
        }

        @Override
        public Kind kind() {
            return Kind.COUNT_DOWN;
        }
    }

    /** Asks for all holders of a lock and for those that wait. Since version 2. */
    record DescribeLock(LockName name) implements Request {
        @Override
        public Kind kind() {
            return Kind.DESCRIBE_LOCK;
        }
    }

    /** Asks any node for its status. */
    record Status() implements Request {
        @Override
        public Kind kind() {
            return Kind.STATUS;
        }
    }

    /** Asks for the holder of a lock. Needs no session. */
    record Describe(LockName name) implements Request {
        @Override
        public Kind kind() {
            return Kind.DESCRIBE;
        }
    }

    /** Asks any node for the members in its log. Since version 2. */
    record Members() implements Request {
        @Override
        public Kind kind() {
            return Kind.MEMBERS;
        }
    }

    /**
     * Asks the leader to change the members of the cluster. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}
     */
    record ChangeMembership(String secret, MembershipChange change) implements Administrative {
        @Override
        public Kind kind() {
            return Kind.CHANGE_MEMBERSHIP;
        }
    }

    /** Asks any node for the members that it knows, with all their addresses. Since version 2. */
    record DescribeMembership() implements Request {
        @Override
        public Kind kind() {
            return Kind.DESCRIBE_MEMBERSHIP;
        }
    }

    /**
     * Asks the leader for a part of a backup. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}
     * @param backup as the first part named it, or 0 to make a new one
     * @param offset of the first byte wanted
     */
    record ReadBackup(String secret, long backup, long offset) implements Administrative {
        @Override
        public Kind kind() {
            return Kind.READ_BACKUP;
        }
    }

    /**
     * Asks the leader to change a user. Can be repeated. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}, or empty
     */
    record ChangeUser(String secret, UserChange change) implements Administrative {
        @Override
        public Kind kind() {
            return Kind.CHANGE_USER;
        }
    }

    /**
     * Asks the leader for the users, in the order of their names. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}, or empty
     * @param after the last name that the client has, or empty
     */
    record ListUsers(String secret, String after) implements Administrative {
        @Override
        public Kind kind() {
            return Kind.LIST_USERS;
        }
    }

    /**
     * Asks for new spare tokens of a cached lock. Since version 2.
     *
     * @param token with which the lock was granted
     */
    record RenewTokens(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.RENEW_TOKENS;
        }

        @Override
        public Kind kind() {
            return Kind.RENEW_TOKENS;
        }
    }

    /** Answers a recall: the cached lock is in use, and is released afterwards. Since version 2. */
    record InUse(SessionId session, LockName name) implements Request {

        @Override
        public Kind kind() {
            return Kind.IN_USE;
        }
    }

    /**
     * Asks for a page of the locks in use, the oldest first. Since version 2.
     *
     * @param cursor from the page before, or empty
     * @param most locks on the page, from 1 on
     */
    record ListLocks(String secret, String prefix, String cursor, int most) implements Inspection {

        @Override
        public Kind kind() {
            return Kind.LIST_LOCKS;
        }
    }

    /**
     * Asks for a page of the sessions, the oldest first. Since version 2.
     *
     * @param cursor from the page before, or empty
     * @param most sessions on the page, from 1 on
     */
    record ListSessions(String secret, String cursor, int most) implements Inspection {

        @Override
        public Kind kind() {
            return Kind.LIST_SESSIONS;
        }
    }

    /** Asks who waits for whom. Since version 2. */
    record DescribeWaits(String secret, String prefix) implements Inspection {

        @Override
        public Kind kind() {
            return Kind.DESCRIBE_WAITS;
        }
    }

    /**
     * Like {@link DescribeLock}, for callers who may have the secret and no user. Since version 2.
     */
    record InspectLock(String secret, LockName name) implements Inspection {

        @Override
        public Kind kind() {
            return Kind.INSPECT_LOCK;
        }
    }

    /** Asks who the caller is and what it may do. The answer has one user. Since version 2. */
    record DescribeCaller(String secret) implements Inspection {

        @Override
        public Kind kind() {
            return Kind.DESCRIBE_CALLER;
        }
    }

    /**
     * Takes a lock from its holders, who are told first. The right to free it is enough. Since
     * version 2.
     *
     * @param token of the holds to end, or 0 for all. Only with a token can it be repeated safely
     * @param graceMillis in which they may finish
     * @param reason for them and the audit log
     */
    record ForceRelease(String secret, LockName name, long token, long graceMillis, String reason)
            implements Administrative {

        @Override
        public Kind kind() {
            return Kind.FORCE_RELEASE;
        }
    }

    /**
     * Ends the session of another client at once. Since version 2.
     *
     * @param reason for the audit log
     */
    record EndSession(String secret, SessionId session, String reason) implements Administrative {

        @Override
        public Kind kind() {
            return Kind.END_SESSION;
        }
    }

    /**
     * Asks the leader to transfer leadership. Answered when its successor leads. Since version 2.
     *
     * @param memberId of its successor, or empty for any
     */
    record TransferLeadership(String secret, String memberId) implements Administrative {

        @Override
        public Kind kind() {
            return Kind.TRANSFER_LEADERSHIP;
        }
    }

    /** Sets or removes a quota. Can be repeated. Since version 2. */
    record SetQuota(String secret, Quota quota) implements Administrative {

        @Override
        public Kind kind() {
            return Kind.SET_QUOTA;
        }

        @Override
        public int requiredVersion() {
            return quota.resource().version();
        }
    }

    /**
     * Asks for the quotas. Since version 2.
     *
     * @param skip how many the client has
     */
    record ListQuotas(String secret, int skip) implements Administrative {

        @Override
        public Kind kind() {
            return Kind.LIST_QUOTAS;
        }
    }

    /** Asks any node how it is open to strangers. Since version 2. */
    record DescribeExposure() implements Request {

        @Override
        public Kind kind() {
            return Kind.DESCRIBE_EXPOSURE;
        }
    }

    /**
     * A {@link CountDown} that also sets when the cluster deletes the latch. Since version 3.
     *
     * @param lifetimeMillis from when the request takes effect; 0 leaves the end as it is
     */
    record CountDownWithLifetime(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            int count,
            int by,
            long lifetimeMillis)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.COUNT_DOWN;
        }

        @Override
        public Kind kind() {
            return Kind.COUNT_DOWN_WITH_LIFETIME;
        }
    }

    /**
     * A {@link ResizeSemaphore} that also sets when the cluster forgets the number. Since version
     * 3.
     *
     * @param lifetimeMillis from when the request takes effect; 0 leaves the end as it is
     */
    record ResizeWithLifetime(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            int permits,
            long lifetimeMillis)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.RESIZE;
        }

        @Override
        public Kind kind() {
            return Kind.RESIZE_WITH_LIFETIME;
        }
    }

    /**
     * Deletes a latch, or the number of permits that a resize has set. Since version 3.
     *
     * @param of {@link LockMode.Kind#LATCH} or {@link LockMode.Kind#SEMAPHORE}
     */
    record Delete(
            SessionId session, long number, long answeredUpTo, LockName name, LockMode.Kind of)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.DELETE;
        }

        @Override
        public Kind kind() {
            return Kind.DELETE;
        }
    }

    /**
     * Asks for a page of the latches, resized semaphores and reservations, in the order of their
     * names. Since version 3.
     *
     * @param cursor from the page before, or empty
     * @param most entries on the page, from 1 on
     */
    record ListStored(String secret, String prefix, String cursor, int most) implements Inspection {
        @Override
        public Kind kind() {
            return Kind.LIST_STORED;
        }
    }

    /**
     * Deletes the latches, resized numbers of permits and reservations of these names. The right to
     * free them is enough. Since version 3.
     *
     * @param names from 1 to {@link ProtocolLimits#MAX_NAMES_PER_DELETE}
     * @param reason for the audit log
     */
    record ForceDelete(String secret, List<LockName> names, String reason)
            implements Administrative {
        public ForceDelete {
            names = List.copyOf(names);
        }

        @Override
        public Kind kind() {
            return Kind.FORCE_DELETE;
        }
    }

    /** A {@link ForceRelease} that ends only the holds of one session. Since version 3. */
    record ForceReleaseOfSession(ForceRelease release, SessionId session)
            implements Administrative {
        @Override
        public String secret() {
            return release.secret();
        }

        @Override
        public Kind kind() {
            return Kind.FORCE_RELEASE_OF_SESSION;
        }
    }

    /** Asks any node for the id of its cluster and the members that it reaches. Since version 3. */
    record DescribeCluster() implements Request {
        @Override
        public Kind kind() {
            return Kind.DESCRIBE_CLUSTER;
        }
    }

    /**
     * Lists the locks that a session holds or waits for, as many as fit into a {@link
     * Response.Waits}. Each has one hold or one wait of that session. Since version 3.
     */
    record ListLocksOfSession(String secret, SessionId session) implements Inspection {
        @Override
        public Kind kind() {
            return Kind.LIST_LOCKS_OF_SESSION;
        }
    }

    /** A question to the leader, which answers with what the caller may inspect. */
    sealed interface Inspection extends Request {
        /** Returns the nodes' {@code admin-secret}, which allows everything, or an empty text. */
        String secret();
    }

    /**
     * A request for administrators: users with that right, and whoever knows the nodes' {@code
     * admin-secret}.
     */
    sealed interface Administrative extends Request {
        String secret();
    }

    /** A request that takes effect at most once in its session, by its number. */
    sealed interface Numbered extends Request {
        SessionId session();

        long number();

        long answeredUpTo();

        Operation operation();
    }

    /** What a {@link Numbered} request does. Several kinds of request can do the same. */
    enum Operation {
        ACQUIRE,
        CANCEL_ACQUIRE,
        RELEASE,
        EXTEND_HOLD,
        DETACH_HOLD,
        TAKE_UP,
        RENEW_TOKENS,
        RESIZE,
        COUNT_DOWN,
        DELETE
    }

    Kind kind();

    /**
     * The first version of the protocol that has this request with these values. A node of an older
     * version closes the connection when it receives it.
     */
    default int requiredVersion() {
        return kind().version();
    }

    /** The kinds of request, with their codes in the protocol. */
    enum Kind {
        HELLO(1),
        OPEN_SESSION(2),
        ATTACH(3),
        CLOSE_SESSION(4),
        KEEP_ALIVE(5),
        ACQUIRE(6),
        CANCEL_ACQUIRE(7),
        RELEASE(8),
        STATUS(9),
        DESCRIBE(10),
        MEMBERS(11, 2),
        CHANGE_MEMBERSHIP(12, 2),
        DESCRIBE_MEMBERSHIP(13, 2),
        READ_BACKUP(14, 2),
        /** An acquire of what version 1 does not have. */
        ACQUIRE_WITH_OPTIONS(15, 2),
        EXTEND_HOLD(16, 2),
        DETACH_HOLD(17, 2),
        TAKE_UP(18, 2),
        RESIZE_SEMAPHORE(19, 2),
        DESCRIBE_LOCK(20, 2),
        COUNT_DOWN(21, 2),
        CHANGE_USER(22, 2),
        LIST_USERS(23, 2),
        RENEW_TOKENS(24, 2),
        IN_USE(25, 2),
        LIST_LOCKS(26, 2),
        LIST_SESSIONS(27, 2),
        DESCRIBE_WAITS(28, 2),
        INSPECT_LOCK(29, 2),
        DESCRIBE_CALLER(30, 2),
        FORCE_RELEASE(31, 2),
        END_SESSION(32, 2),
        TRANSFER_LEADERSHIP(33, 2),
        SET_QUOTA(34, 2),
        LIST_QUOTAS(35, 2),
        DESCRIBE_EXPOSURE(36, 2),
        COUNT_DOWN_WITH_LIFETIME(37, 3),
        RESIZE_WITH_LIFETIME(38, 3),
        DELETE(39, 3),
        LIST_STORED(40, 3),
        FORCE_DELETE(41, 3),
        FORCE_RELEASE_OF_SESSION(42, 3),
        DESCRIBE_CLUSTER(43, 3),
        LIST_LOCKS_OF_SESSION(44, 3);

        private final int code;
        private final int version;

        Kind(int code) {
            this(code, 1);
        }

        Kind(int code, int version) {
            this.code = code;
            this.version = version;
        }

        /** The first version of the protocol that has this kind. */
        public int version() {
            return version;
        }

        int code() {
            return code;
        }

        static Kind of(int code) {
            return switch (code) {
                case 1 -> HELLO;
                case 2 -> OPEN_SESSION;
                case 3 -> ATTACH;
                case 4 -> CLOSE_SESSION;
                case 5 -> KEEP_ALIVE;
                case 6 -> ACQUIRE;
                case 7 -> CANCEL_ACQUIRE;
                case 8 -> RELEASE;
                case 9 -> STATUS;
                case 10 -> DESCRIBE;
                case 11 -> MEMBERS;
                case 12 -> CHANGE_MEMBERSHIP;
                case 13 -> DESCRIBE_MEMBERSHIP;
                case 14 -> READ_BACKUP;
                case 15 -> ACQUIRE_WITH_OPTIONS;
                case 16 -> EXTEND_HOLD;
                case 17 -> DETACH_HOLD;
                case 18 -> TAKE_UP;
                case 19 -> RESIZE_SEMAPHORE;
                case 20 -> DESCRIBE_LOCK;
                case 21 -> COUNT_DOWN;
                case 22 -> CHANGE_USER;
                case 23 -> LIST_USERS;
                case 24 -> RENEW_TOKENS;
                case 25 -> IN_USE;
                case 26 -> LIST_LOCKS;
                case 27 -> LIST_SESSIONS;
                case 28 -> DESCRIBE_WAITS;
                case 29 -> INSPECT_LOCK;
                case 30 -> DESCRIBE_CALLER;
                case 31 -> FORCE_RELEASE;
                case 32 -> END_SESSION;
                case 33 -> TRANSFER_LEADERSHIP;
                case 34 -> SET_QUOTA;
                case 35 -> LIST_QUOTAS;
                case 36 -> DESCRIBE_EXPOSURE;
                case 37 -> COUNT_DOWN_WITH_LIFETIME;
                case 38 -> RESIZE_WITH_LIFETIME;
                case 39 -> DELETE;
                case 40 -> LIST_STORED;
                case 41 -> FORCE_DELETE;
                case 42 -> FORCE_RELEASE_OF_SESSION;
                case 43 -> DESCRIBE_CLUSTER;
                case 44 -> LIST_LOCKS_OF_SESSION;
                default -> throw new ProtocolException("unknown request kind " + code);
            };
        }
    }
}
