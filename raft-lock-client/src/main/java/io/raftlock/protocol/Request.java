package io.raftlock.protocol;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A request from a client to a node. Requests that change a session's locks carry a unique number,
 * and a retry with the same number gets the original response. With {@code answeredUpTo}, the
 * client acknowledges all responses up to that number, so that the cluster can discard them.
 */
public sealed interface Request {

    /**
     * Whether a second copy can do no more than the first. Otherwise it could move the leadership
     * again, or hit a hold or an entry that was created in between.
     */
    default boolean isSafeToRepeat() {
        return this instanceof ForceRelease release
                ? release.token() != 0
                : !(this instanceof TransferLeadership || this instanceof ForceDelete);
    }

    /**
     * The first frame of a connection: the versions that the client speaks.
     *
     * @param login the client's credentials, or null
     */
    record Hello(int minVersion, int maxVersion, @Nullable Login login) implements Request {
        public Hello(int minVersion, int maxVersion) {
            this(minVersion, maxVersion, null);
        }
    }

    /**
     * Presents credentials directly after a {@link Hello} without any, so that a client can check
     * the node's cluster first.
     */
    record Authenticate(Login login) implements Request {}

    /** Opens a session. A retry with the same secret returns the same session. */
    record OpenSession(SessionSecret secret, long ttlMillis, ClientMetadata metadata)
            implements Request {}

    /**
     * Attaches this connection to the session: from now on the connection acts for the session and
     * receives the session's pushes (messages that a node sends without a request).
     */
    record Attach(SessionId session, SessionSecret secret) implements Request {}

    /**
     * Ends the session with all its holds and waits. Needs no attached connection and no request
     * number.
     */
    record CloseSession(SessionId session, SessionSecret secret) implements Request {}

    /**
     * Closes a session whose client has reported its locks as lost, so that the history records the
     * loss.
     */
    record GiveUpSession(CloseSession close) implements Request {}

    /**
     * Keeps the session alive, and asks for the state of the acquires that the client believes to
     * be queued. This way, the client learns of a grant even if the message that announced the
     * grant was lost.
     *
     * @param pending the request numbers of those acquires
     * @param isCaughtUp whether every release that the session may have sent to an earlier leader
     *     has been answered
     */
    record KeepAlive(SessionId session, List<Long> pending, boolean isCaughtUp) implements Request {
        public KeepAlive {
            pending = List.copyOf(pending);
        }

        public KeepAlive(SessionId session, List<Long> pending) {
            this(session, pending, false);
        }
    }

    /**
     * Acquires a lock.
     *
     * @param queue whether to wait in the queue if the lock is taken
     * @param extras the options that travel as optional fields
     */
    record Acquire(
            SessionId session,
            long number,
            long answeredUpTo,
            boolean queue,
            LockRequest lock,
            ExtraTerms extras)
            implements Numbered {
        public Acquire(
                SessionId session,
                long number,
                long answeredUpTo,
                boolean queue,
                LockRequest lock) {
            this(session, number, answeredUpTo, queue, lock, ExtraTerms.NONE);
        }

        @Override
        public Kind kind() {
            return lock.isPlain() ? Kind.ACQUIRE : Kind.ACQUIRE_WITH_OPTIONS;
        }
    }

    /**
     * Cancels the acquire numbered {@code acquireNumber}, whether it is queued, has been granted,
     * or has yet to arrive.
     */
    record CancelAcquire(SessionId session, long number, long answeredUpTo, long acquireNumber)
            implements Numbered {}

    /** Releases the hold with the given lock name and token. */
    record Release(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token)
            implements Numbered {}

    /**
     * Sets a new time limit for a hold.
     *
     * @param holdMillis the time limit, counted from when the request takes effect
     */
    record ExtendHold(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token,
            long holdMillis)
            implements Numbered {}

    /**
     * Detaches the hold of a mutex from its session. The lock stays reserved until a {@link TakeUp}
     * presents the secret, or the reservation expires.
     *
     * @param reservedMillis the duration, counted from when the request takes effect
     * @param secret the secret that the {@link TakeUp} must present; must not be 0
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
            implements Numbered {}

    /**
     * Takes up a reservation: acquires a lock that was detached with {@link DetachHold}.
     *
     * @param token the token of the hold that was detached
     * @param secret the secret with which it was detached
     */
    record TakeUp(
            SessionId session,
            long number,
            long answeredUpTo,
            LockRequest lock,
            long token,
            long secret)
            implements Numbered {
        /** Returns the take-up that this acquire stands for in a frame or a log entry. */
        public static TakeUp of(Acquire acquire, long token, long secret) {
            return new TakeUp(
                    acquire.session,
                    acquire.number,
                    acquire.answeredUpTo,
                    acquire.lock,
                    token,
                    secret);
        }

        /** Returns the same request as an acquire that does not queue. */
        public Acquire acquire() {
            return new Acquire(session, number, answeredUpTo, /* queue= */ false, lock);
        }
    }

    /**
     * Sets the number of permits of a semaphore, permanently and for all clients.
     *
     * @param permits the new number of permits
     * @param lifetimeMillis when the cluster undoes the resize, counted from when the request takes
     *     effect; 0 keeps the current deadline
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
    }

    /**
     * Counts a latch down, but not below 0. The first count-down creates the latch.
     *
     * @param count the latch's initial count; the same in all requests for it
     * @param by the amount to subtract; 0 to read the remaining count
     * @param lifetimeMillis when the cluster deletes the latch, counted from when the request takes
     *     effect; 0 keeps the current deadline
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
    }

    /** Asks for the holders and waiters of a lock. */
    record DescribeLock(LockName name) implements Request {}

    /** Asks any node for its status. */
    record Status() implements Request {}

    /** Asks for the holder of a lock. Needs no session. */
    record Describe(LockName name) implements Request {}

    /** Asks any node for the members in its log. */
    record Members() implements Request {}

    /**
     * Asks the leader to change the members of the cluster.
     *
     * @param secret the nodes' {@code admin-secret}
     */
    record ChangeMembership(String secret, MembershipChange change) implements Administrative {}

    /** Asks any node for the members that it knows, with all their addresses. */
    record DescribeMembership() implements Request {}

    /**
     * Asks the leader for a part of a backup.
     *
     * @param secret the nodes' {@code admin-secret}
     * @param backup the id returned with the first part, or 0 to start a new backup
     * @param offset the offset of the first byte wanted
     */
    record ReadBackup(String secret, long backup, long offset) implements Administrative {}

    /**
     * Asks the leader to change a user. Safe to retry.
     *
     * @param secret the nodes' {@code admin-secret}, or empty
     * @param graceMillis as in {@link EndSession}, for the sessions that the change ends
     */
    record ChangeUser(String secret, UserChange change, long graceMillis) implements EndsHolds {

        public ChangeUser(String secret, UserChange change) {
            this(secret, change, ForceRelease.UNTIL_HEARD);
        }

        @Override
        public ChangeUser withGrace(long millis) {
            return new ChangeUser(secret, change, millis);
        }
    }

    /**
     * Asks the leader for the users, in name order.
     *
     * @param secret the nodes' {@code admin-secret}, or empty
     * @param after the last name that the client has received, or empty
     */
    record ListUsers(String secret, String after) implements Administrative {}

    /**
     * Asks for more spare tokens for a cached lock; see {@link Response.Grant}.
     *
     * @param token the token with which the lock was granted
     */
    record RenewTokens(
            SessionId session,
            long number,
            long answeredUpTo,
            LockName name,
            long owner,
            long token)
            implements Numbered {}

    /**
     * Answers a {@link Response.Recall}: the cached lock is in use, and will be released when that
     * use ends.
     */
    record InUse(SessionId session, LockName name) implements Request {}

    /**
     * Asks for a page of the locks in use, oldest first.
     *
     * @param cursor the cursor from the previous page, or empty
     * @param most the page size, at least 1
     */
    record ListLocks(String secret, String prefix, String cursor, int most) implements Inspection {}

    /**
     * Asks for a page of the sessions, oldest first.
     *
     * @param cursor the cursor from the previous page, or empty
     * @param most the page size, at least 1
     */
    record ListSessions(String secret, String cursor, int most) implements Inspection {}

    /** Asks for the wait-for graph: the contended locks, with their holders and waiters. */
    record DescribeWaits(String secret, String prefix) implements Inspection {}

    /** Like {@link DescribeLock}, for callers who may have the admin secret rather than a login. */
    record InspectLock(String secret, LockName name) implements Inspection {}

    /** Asks for the caller's identity and rights. The response lists one user. */
    record DescribeCaller(String secret) implements Inspection {}

    /**
     * Revokes a lock after notifying its holders. The caller need not be an administrator: the
     * right {@link Right.Action#FREE} is sufficient.
     *
     * @param token the token of the holds to end, or 0 for all. A retry is safe only with a token
     * @param graceMillis the revocation grace period, in which the holders may finish, or {@link
     *     #UNTIL_HEARD}
     * @param reason the reason, for the holders and the audit log
     * @param session the session whose holds to end, or {@link #ANY_SESSION}
     */
    record ForceRelease(
            String secret,
            LockName name,
            long token,
            long graceMillis,
            String reason,
            SessionId session)
            implements Administrative {
        public static final SessionId ANY_SESSION = new SessionId(0);

        /**
         * In place of a grace period: each hold lasts until its holder has heard of the release,
         * but at most for its session's TTL. Refused for reservations, and as malformed before log
         * format 9.
         */
        public static final long UNTIL_HEARD = -1;

        public ForceRelease(
                String secret, LockName name, long token, long graceMillis, String reason) {
            this(secret, name, token, graceMillis, reason, ANY_SESSION);
        }

        @Override
        public Kind kind() {
            return session.equals(ANY_SESSION) ? Kind.FORCE_RELEASE : Kind.FORCE_RELEASE_OF_SESSION;
        }

        public ForceRelease ofSession(SessionId holder) {
            return new ForceRelease(secret, name, token, graceMillis, reason, holder);
        }

        /** Returns this request with a grace period of zero, the default before log format 9. */
        public ForceRelease withoutGrace() {
            return new ForceRelease(secret, name, token, 0, reason, session);
        }
    }

    /**
     * Ends the session of another client. From log format 10, its holds last until the client
     * closes the session or its lease has ended.
     *
     * @param reason the reason for the audit log and the history
     * @param graceMillis how long the holds last at most, or {@link ForceRelease#UNTIL_HEARD}
     */
    record EndSession(String secret, SessionId session, String reason, long graceMillis)
            implements EndsHolds {

        public EndSession(String secret, SessionId session, String reason) {
            this(secret, session, reason, ForceRelease.UNTIL_HEARD);
        }

        @Override
        public EndSession withGrace(long millis) {
            return new EndSession(secret, session, reason, millis);
        }
    }

    /**
     * Asks the leader to transfer leadership. Answered once the successor is the leader.
     *
     * @param memberId the successor's member id, or empty to let the leader choose
     */
    record TransferLeadership(String secret, String memberId) implements Administrative {}

    /** Sets or removes a quota. Safe to retry. */
    record SetQuota(String secret, Quota quota) implements Administrative {}

    /**
     * Asks for the quotas.
     *
     * @param skip the number of quotas that the client has already received
     */
    record ListQuotas(String secret, int skip) implements Administrative {}

    /** Asks any node whether it is exposed without TLS or authentication. */
    record DescribeExposure() implements Request {}

    /**
     * Deletes a latch, or the number of permits that a resize has set.
     *
     * @param of what to delete: {@link LockMode.Kind#LATCH} or {@link LockMode.Kind#SEMAPHORE}
     */
    record Delete(
            SessionId session, long number, long answeredUpTo, LockName name, LockMode.Kind of)
            implements Numbered {}

    /**
     * Asks for a page of the latches, resized semaphores and reservations, in name order.
     *
     * @param cursor the cursor from the previous page, or empty
     * @param most the page size, at least 1
     */
    record ListStored(String secret, String prefix, String cursor, int most)
            implements Inspection {}

    /**
     * Deletes the latches, resized permit counts and reservations of these names. The caller need
     * not be an administrator: the right {@link Right.Action#FREE} is sufficient.
     *
     * @param names between 1 and {@link ProtocolLimits#MAX_NAMES_PER_DELETE} names
     * @param reason the reason for the audit log
     * @param graceMillis how long the reservations last at most. From log format 10, a request with
     *     {@link ForceRelease#UNTIL_HEARD} is refused if it names one
     */
    record ForceDelete(String secret, List<LockName> names, String reason, long graceMillis)
            implements EndsHolds {

        public ForceDelete {
            names = List.copyOf(names);
        }

        public ForceDelete(String secret, List<LockName> names, String reason) {
            this(secret, names, reason, ForceRelease.UNTIL_HEARD);
        }

        @Override
        public ForceDelete withGrace(long millis) {
            return new ForceDelete(secret, names, reason, millis);
        }
    }

    /** Asks any node for the id of its cluster and the members that it can reach. */
    record DescribeCluster() implements Request {}

    /** Asks any node for its version and start time. */
    record DescribeNode() implements Request {}

    /** Asks any node whether the cluster can grant locks. */
    record DescribeProgress() implements Request {}

    /**
     * Reports that the HTTP caller on this connection has stopped waiting for an acquire. The
     * acquire keeps its place in the queue, so that a retry can resume it.
     */
    record CallerLeft(SessionId session, long acquireNumber) implements Request {}

    /**
     * Raises the log format to the newest, even if a member limits it with {@code hold-format}.
     * Safe to retry.
     */
    record FinalizeUpgrade(String secret) implements Administrative {}

    /**
     * Asks for a page of past holds, newest first.
     *
     * @param cursor the cursor from the previous page, or {@link HoldRecord.Id#OPEN} for the first
     * @param most the maximum number of ended holds on the page, at least 1
     * @param mayFollowerAnswer whether a follower may respond; set when asking other nodes to fill
     *     the gaps in the leader's response
     */
    record ReadHistory(
            String secret,
            HistoryQuery query,
            HoldRecord.Id cursor,
            int most,
            boolean mayFollowerAnswer)
            implements Inspection {
        /** Returns a copy of this request that a follower may answer. */
        public ReadHistory forFollower() {
            return new ReadHistory(secret, query, cursor, most, true);
        }
    }

    /**
     * Asks for the busiest locks.
     *
     * @param by the measure by which the locks are ranked
     * @param most the maximum number of locks
     */
    record ListBusiest(String secret, String prefix, LockActivity.Measure by, int most)
            implements Inspection {}

    /** Like {@link ListBusiest}, for families of names. */
    record ListBusiestFamilies(ListBusiest selection) implements Inspection {
        @Override
        public String secret() {
            return selection.secret();
        }
    }

    /** Asks a node whether its certificates are expiring. */
    record DescribeCertificates() implements Request {}

    /**
     * Lists the locks that a session holds or waits for, as many as fit into a {@link
     * Response.Waits}. Each entry has one hold or one wait of that session.
     */
    record ListLocksOfSession(String secret, SessionId session) implements Inspection {}

    /** Runs a transaction that tests and changes Redis keys. Sent by a node's Redis port. */
    record Transact(SessionId session, long number, long answeredUpTo, KeyTransaction transaction)
            implements Numbered {}

    /**
     * A {@link Transact} whose sender guarantees that no earlier attempt has taken effect. If the
     * transaction would change nothing, the leader may answer without writing to the log.
     */
    record FirstAttempt(Transact request) implements Request {}

    /** Asks for the {@linkplain KeyVersion versions} of Redis keys. */
    record ReadVersions(SessionId session, List<LockName> names) implements Request {
        public ReadVersions {
            names = List.copyOf(names);
            if (names.size() > KeyTransaction.MAX_KEYS) {
                throw new IllegalArgumentException("too many keys: " + names.size());
            }
        }
    }

    /** Asks any node for the address of its Redis port. */
    record DescribeRedisPort() implements Request {}

    /**
     * Asks the node to pass the following requests to the leader, unless it is the leader itself.
     *
     * @param term the term of the node's {@link Response.Route}
     * @param move rises each time that the client changes its connection. A session cannot return
     *     to a connection with a lower number, except with 0, which means that the client does not
     *     count
     */
    record Relay(long term, long move) implements Request {}

    /**
     * Asks any node for its {@link Response.Route}, and says that this connection is only a spare.
     * Never relayed.
     */
    record StandBy() implements Request {}

    /**
     * A read-only request to the leader. The response includes only what the caller may inspect.
     */
    sealed interface Inspection extends Request {
        /** Returns the nodes' {@code admin-secret}, which allows everything, or an empty string. */
        String secret();
    }

    /**
     * A request for administrators: users with {@link Right#ADMINISTER_ALL}, and whoever knows the
     * nodes' {@code admin-secret}.
     */
    sealed interface Administrative extends Request {
        /** Returns the nodes' {@code admin-secret}, or an empty string if the caller has none. */
        String secret();
    }

    /** A request that may end holds, and whose grace period travels as an optional field. */
    sealed interface EndsHolds extends Administrative {

        /** Returns the grace period, or {@link ForceRelease#UNTIL_HEARD} if there is none. */
        long graceMillis();

        EndsHolds withGrace(long millis);
    }

    /**
     * A request that is deduplicated by its number within the session, so that it takes effect at
     * most once.
     */
    sealed interface Numbered extends Request {
        SessionId session();

        long number();

        /** Returns the request number up to which the client acknowledges all responses. */
        long answeredUpTo();
    }

    default Kind kind() {
        return Kind.TABLE.kindOf(this);
    }

    /**
     * The kinds of request, each with its code in the protocol and its record. The components of
     * the record, in their order, are the body of the message.
     */
    enum Kind {
        HELLO(1, Hello.class),
        OPEN_SESSION(2, OpenSession.class),
        ATTACH(3, Attach.class),
        CLOSE_SESSION(4, CloseSession.class),
        KEEP_ALIVE(5, KeepAlive.class),
        ACQUIRE(6, Acquire.class),
        CANCEL_ACQUIRE(7, CancelAcquire.class),
        RELEASE(8, Release.class),
        STATUS(9, Status.class),
        DESCRIBE(10, Describe.class),
        MEMBERS(11, Members.class),
        CHANGE_MEMBERSHIP(12, ChangeMembership.class),
        DESCRIBE_MEMBERSHIP(13, DescribeMembership.class),
        READ_BACKUP(14, ReadBackup.class),
        /** An acquire of a shared lock or a set, or with a minimum hold. */
        ACQUIRE_WITH_OPTIONS(15, Acquire.class),
        EXTEND_HOLD(16, ExtendHold.class),
        DETACH_HOLD(17, DetachHold.class),
        TAKE_UP(18, TakeUp.class),
        RESIZE_SEMAPHORE(19, ResizeSemaphore.class),
        DESCRIBE_LOCK(20, DescribeLock.class),
        COUNT_DOWN(21, CountDown.class),
        CHANGE_USER(22, ChangeUser.class),
        LIST_USERS(23, ListUsers.class),
        RENEW_TOKENS(24, RenewTokens.class),
        IN_USE(25, InUse.class),
        LIST_LOCKS(26, ListLocks.class),
        LIST_SESSIONS(27, ListSessions.class),
        DESCRIBE_WAITS(28, DescribeWaits.class),
        INSPECT_LOCK(29, InspectLock.class),
        DESCRIBE_CALLER(30, DescribeCaller.class),
        FORCE_RELEASE(31, ForceRelease.class),
        END_SESSION(32, EndSession.class),
        TRANSFER_LEADERSHIP(33, TransferLeadership.class),
        SET_QUOTA(34, SetQuota.class),
        LIST_QUOTAS(35, ListQuotas.class),
        DESCRIBE_EXPOSURE(36, DescribeExposure.class),
        COUNT_DOWN_WITH_LIFETIME(37, CountDown.class),
        RESIZE_WITH_LIFETIME(38, ResizeSemaphore.class),
        DELETE(39, Delete.class),
        LIST_STORED(40, ListStored.class),
        FORCE_DELETE(41, ForceDelete.class),
        FORCE_RELEASE_OF_SESSION(42, ForceRelease.class),
        DESCRIBE_CLUSTER(43, DescribeCluster.class),
        LIST_LOCKS_OF_SESSION(44, ListLocksOfSession.class),
        TRANSACT(45, Transact.class),
        DESCRIBE_NODE(46, DescribeNode.class),
        DESCRIBE_PROGRESS(47, DescribeProgress.class),
        CALLER_LEFT(48, CallerLeft.class),
        FINALIZE_UPGRADE(49, FinalizeUpgrade.class),
        READ_HISTORY(50, ReadHistory.class),
        LIST_BUSIEST(51, ListBusiest.class),
        FIRST_ATTEMPT(52, FirstAttempt.class),
        READ_VERSIONS(53, ReadVersions.class),
        DESCRIBE_REDIS_PORT(54, DescribeRedisPort.class),
        GIVE_UP_SESSION(55, GiveUpSession.class),
        AUTHENTICATE(56, Authenticate.class),
        LIST_BUSIEST_FAMILIES(57, ListBusiestFamilies.class),
        DESCRIBE_CERTIFICATES(58, DescribeCertificates.class),
        RELAY(59, Relay.class),
        STAND_BY(60, StandBy.class);

        private static final KindTable<Kind> TABLE =
                new KindTable<>(values(), Kind::code, Kind::type);

        private final int code;
        private final Class<? extends Request> type;

        Kind(int code, Class<? extends Request> type) {
            this.code = code;
            this.type = type;
        }

        int code() {
            return code;
        }

        Class<? extends Request> type() {
            return type;
        }

        static Kind of(int code) {
            Kind kind = TABLE.find(code);
            if (kind == null) {
                throw new ProtocolException("unknown request kind " + code);
            }
            return kind;
        }
    }
}
