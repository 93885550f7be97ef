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
     * The first frame of a connection: the versions that the client speaks.
     *
     * @param login the client's credentials, or null. Since version 2
     */
    record Hello(int minVersion, int maxVersion, @Nullable Login login) implements Request {
        public Hello(int minVersion, int maxVersion) {
            this(minVersion, maxVersion, null);
        }
    }

    /**
     * Presents credentials directly after a {@link Hello} without any, so that a client can check
     * the node's cluster first. Since version 5. Internal, not public API.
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
     * loss. Since version 4. Internal, not public API.
     */
    record GiveUpSession(CloseSession close) implements Request {}

    /**
     * Keeps the session alive, and asks for the state of the acquires that the client believes to
     * be queued. This way, the client learns of a grant even if the message that announced the
     * grant was lost.
     *
     * @param pending the request numbers of those acquires
     */
    record KeepAlive(SessionId session, List<Long> pending) implements Request {
        public KeepAlive {
            pending = List.copyOf(pending);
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
        /**
         * Creates an acquire of a mutex from the components that this record had in the first
         * release. This constructor and the accessors of those components remain for compatibility.
         */
        public Acquire(
                SessionId session,
                long number,
                long answeredUpTo,
                LockName name,
                long owner,
                boolean queue,
                long maxHoldMillis,
                String metadata) {
            this(
                    session,
                    number,
                    answeredUpTo,
                    queue,
                    new LockRequest(name, owner, maxHoldMillis, metadata));
        }

        public LockName name() {
            return lock.name();
        }

        public long owner() {
            return lock.owner();
        }

        public long maxHoldMillis() {
            return lock.maxHoldMillis();
        }

        public String metadata() {
            return lock.metadata();
        }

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
            // A semaphore may have been resized, so an acquire can ask for more permits than the
            // total that the client declares. Nodes accept this only since version 3.
            return lock.mode().permits() > lock.mode().limit() ? 3 : kind().version();
        }
    }

    /**
     * An {@link Acquire} with additional fields that the node must understand. It has the same
     * {@link Kind} as the wrapped acquire.
     */
    record AcquireWithExtras(Acquire acquire, ExtraTerms extras) implements Numbered {
        @Override
        public SessionId session() {
            return acquire.session();
        }

        @Override
        public long number() {
            return acquire.number();
        }

        @Override
        public long answeredUpTo() {
            return acquire.answeredUpTo();
        }

        @Override
        public Operation operation() {
            return Operation.ACQUIRE;
        }

        @Override
        public Kind kind() {
            return acquire.kind();
        }

        @Override
        public int requiredVersion() {
            return Math.max(2, acquire.requiredVersion());
        }
    }

    /**
     * Cancels the acquire numbered {@code acquireNumber}, whether it is queued, has been granted,
     * or has yet to arrive.
     */
    record CancelAcquire(SessionId session, long number, long answeredUpTo, long acquireNumber)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.CANCEL_ACQUIRE;
        }
    }

    /** Releases the hold with the given lock name and token. */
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
    }

    /**
     * Sets a new time limit for a hold. Since version 2.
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
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.EXTEND_HOLD;
        }
    }

    /**
     * Detaches the hold of a mutex from its session. The lock stays reserved until a {@link TakeUp}
     * presents the secret, or the reservation expires. Since version 2.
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
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.DETACH_HOLD;
        }
    }

    /**
     * Takes up a reservation: acquires a lock that was detached with {@link DetachHold}. Since
     * version 2.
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
        @Override
        public Operation operation() {
            return Operation.TAKE_UP;
        }
    }

    /**
     * Sets the number of permits of a semaphore, permanently and for all clients. Since version 2.
     *
     * @param permits the new number of permits
     */
    record ResizeSemaphore(
            SessionId session, long number, long answeredUpTo, LockName name, int permits)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.RESIZE;
        }
    }

    /**
     * Counts a latch down, but not below 0. The first count-down creates the latch. Since version
     * 2.
     *
     * @param count the latch's initial count; the same in all requests for it
     * @param by the amount to subtract; 0 to read the remaining count
     */
    record CountDown(
            SessionId session, long number, long answeredUpTo, LockName name, int count, int by)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.COUNT_DOWN;
        }
    }

    /** Asks for the holders and waiters of a lock. Since version 2. */
    record DescribeLock(LockName name) implements Request {}

    /** Asks any node for its status. */
    record Status() implements Request {}

    /** Asks for the holder of a lock. Needs no session. */
    record Describe(LockName name) implements Request {}

    /** Asks any node for the members in its log. Since version 2. */
    record Members() implements Request {}

    /**
     * Asks the leader to change the members of the cluster. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}
     */
    record ChangeMembership(String secret, MembershipChange change) implements Administrative {}

    /** Asks any node for the members that it knows, with all their addresses. Since version 2. */
    record DescribeMembership() implements Request {}

    /**
     * Asks the leader for a part of a backup. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}
     * @param backup the id returned with the first part, or 0 to start a new backup
     * @param offset the offset of the first byte wanted
     */
    record ReadBackup(String secret, long backup, long offset) implements Administrative {}

    /**
     * Asks the leader to change a user. Safe to retry. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}, or empty
     */
    record ChangeUser(String secret, UserChange change) implements Administrative {}

    /**
     * Asks the leader for the users, in name order. Since version 2.
     *
     * @param secret the nodes' {@code admin-secret}, or empty
     * @param after the last name that the client has received, or empty
     */
    record ListUsers(String secret, String after) implements Administrative {}

    /**
     * Asks for more spare tokens for a cached lock; see {@link Response.Grant}. Since version 2.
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
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.RENEW_TOKENS;
        }
    }

    /**
     * Answers a {@link Response.Recall}: the cached lock is in use, and will be released when that
     * use ends. Since version 2.
     */
    record InUse(SessionId session, LockName name) implements Request {}

    /**
     * Asks for a page of the locks in use, oldest first. Since version 2.
     *
     * @param cursor the cursor from the previous page, or empty
     * @param most the page size, at least 1
     */
    record ListLocks(String secret, String prefix, String cursor, int most) implements Inspection {}

    /**
     * Asks for a page of the sessions, oldest first. Since version 2.
     *
     * @param cursor the cursor from the previous page, or empty
     * @param most the page size, at least 1
     */
    record ListSessions(String secret, String cursor, int most) implements Inspection {}

    /**
     * Asks for the wait-for graph: the contended locks, with their holders and waiters. Since
     * version 2.
     */
    record DescribeWaits(String secret, String prefix) implements Inspection {}

    /**
     * Like {@link DescribeLock}, for callers who may have the admin secret rather than a login.
     * Since version 2.
     */
    record InspectLock(String secret, LockName name) implements Inspection {}

    /** Asks for the caller's identity and rights. The response lists one user. Since version 2. */
    record DescribeCaller(String secret) implements Inspection {}

    /**
     * Revokes a lock after notifying its holders. The caller need not be an administrator: the
     * right {@link Right.Action#FREE} is sufficient. Since version 2.
     *
     * @param token the token of the holds to end, or 0 for all. A retry is safe only with a token
     * @param graceMillis the revocation grace period, in which the holders may finish
     * @param reason the reason, for the holders and the audit log
     */
    record ForceRelease(String secret, LockName name, long token, long graceMillis, String reason)
            implements Administrative {}

    /**
     * Ends the session of another client at once. Since version 2.
     *
     * @param reason the reason for the audit log
     */
    record EndSession(String secret, SessionId session, String reason) implements Administrative {}

    /**
     * Asks the leader to transfer leadership. Answered once the successor is the leader. Since
     * version 2.
     *
     * @param memberId the successor's member id, or empty to let the leader choose
     */
    record TransferLeadership(String secret, String memberId) implements Administrative {}

    /** Sets or removes a quota. Safe to retry. Since version 2. */
    record SetQuota(String secret, Quota quota) implements Administrative {

        @Override
        public int requiredVersion() {
            return quota.resource().version();
        }
    }

    /**
     * Asks for the quotas. Since version 2.
     *
     * @param skip the number of quotas that the client has already received
     */
    record ListQuotas(String secret, int skip) implements Administrative {}

    /** Asks any node whether it is exposed without TLS or authentication. Since version 2. */
    record DescribeExposure() implements Request {}

    /**
     * A {@link CountDown} that also sets when the cluster deletes the latch. Since version 3.
     *
     * @param lifetimeMillis the lifetime, counted from when the request takes effect; 0 keeps the
     *     current deadline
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
    }

    /**
     * A {@link ResizeSemaphore} that also sets when the cluster undoes the resize. Since version 3.
     *
     * @param lifetimeMillis the lifetime, counted from when the request takes effect; 0 keeps the
     *     current deadline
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
    }

    /**
     * Deletes a latch, or the number of permits that a resize has set. Since version 3.
     *
     * @param of what to delete: {@link LockMode.Kind#LATCH} or {@link LockMode.Kind#SEMAPHORE}
     */
    record Delete(
            SessionId session, long number, long answeredUpTo, LockName name, LockMode.Kind of)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.DELETE;
        }
    }

    /**
     * Asks for a page of the latches, resized semaphores and reservations, in name order. Since
     * version 3.
     *
     * @param cursor the cursor from the previous page, or empty
     * @param most the page size, at least 1
     */
    record ListStored(String secret, String prefix, String cursor, int most)
            implements Inspection {}

    /**
     * Deletes the latches, resized permit counts and reservations of these names. The caller need
     * not be an administrator: the right {@link Right.Action#FREE} is sufficient. Since version 3.
     *
     * @param names between 1 and {@link ProtocolLimits#MAX_NAMES_PER_DELETE} names
     * @param reason the reason for the audit log
     */
    record ForceDelete(String secret, List<LockName> names, String reason)
            implements Administrative {
        public ForceDelete {
            names = List.copyOf(names);
        }
    }

    /** A {@link ForceRelease} that ends only the holds of one session. Since version 3. */
    record ForceReleaseOfSession(ForceRelease release, SessionId session)
            implements Administrative {
        @Override
        public String secret() {
            return release.secret();
        }
    }

    /**
     * Asks any node for the id of its cluster and the members that it can reach. Since version 3.
     */
    record DescribeCluster() implements Request {}

    /** Asks any node for its version and start time. Since version 4. Internal, not public API. */
    record DescribeNode() implements Request {}

    /**
     * Asks any node whether the cluster can grant locks. Since version 4. Internal, not public API.
     */
    record DescribeProgress() implements Request {}

    /**
     * Reports that the HTTP caller on this connection has stopped waiting for an acquire. The
     * acquire keeps its place in the queue, so that a retry can resume it. Since version 4.
     * Internal, not public API.
     */
    record CallerLeft(SessionId session, long acquireNumber) implements Request {}

    /**
     * Raises the log format to the newest, even if a member limits it with {@code hold-format}.
     * Safe to retry. Since version 4. Internal, not public API.
     */
    record FinalizeUpgrade(String secret) implements Administrative {}

    /**
     * Asks for a page of past holds, newest first. Since version 4. Internal, not public API.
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
     * Asks for the busiest locks. Since version 4. Internal, not public API.
     *
     * @param by the measure by which the locks are ranked
     * @param most the maximum number of locks
     */
    record ListBusiest(String secret, String prefix, LockActivity.Measure by, int most)
            implements Inspection {}

    /**
     * Like {@link ListBusiest}, for families of names. Since version 5. Internal, not public API.
     */
    record ListBusiestFamilies(ListBusiest selection) implements Inspection {
        @Override
        public String secret() {
            return selection.secret();
        }
    }

    /**
     * Asks a node whether its certificates are expiring. Since version 5. Internal, not public API.
     */
    record DescribeCertificates() implements Request {}

    /**
     * Lists the locks that a session holds or waits for, as many as fit into a {@link
     * Response.Waits}. Each entry has one hold or one wait of that session. Since version 3.
     */
    record ListLocksOfSession(String secret, SessionId session) implements Inspection {}

    /**
     * Runs a transaction that tests and changes Redis keys. Sent by a node's Redis port. Since
     * version 3.
     */
    record Transact(SessionId session, long number, long answeredUpTo, KeyTransaction transaction)
            implements Numbered {
        @Override
        public Operation operation() {
            return Operation.TRANSACT;
        }

        @Override
        public int requiredVersion() {
            if (transaction.usesCounts()) {
                return 5;
            }
            return transaction.comparesVersions() ? 4 : kind().version();
        }
    }

    /**
     * A {@link Transact} whose sender guarantees that no earlier attempt has taken effect. If the
     * transaction would change nothing, the leader may answer without writing to the log. Since
     * version 4. Internal, not public API.
     */
    record FirstAttempt(Transact request) implements Request {
        @Override
        public int requiredVersion() {
            return Math.max(kind().version(), request.requiredVersion());
        }
    }

    /**
     * Asks for the {@linkplain KeyVersion versions} of Redis keys. Since version 4. Internal, not
     * public API.
     */
    record ReadVersions(SessionId session, List<LockName> names) implements Request {
        public ReadVersions {
            names = List.copyOf(names);
            if (names.size() > KeyTransaction.MAX_KEYS) {
                throw new IllegalArgumentException("too many keys: " + names.size());
            }
        }
    }

    /**
     * Asks any node for the address of its Redis port. Since version 4. Internal, not public API.
     */
    record DescribeRedisPort() implements Request {}

    /**
     * Asks the node to pass the following requests to the leader, unless it is the leader itself.
     * Since version 6. Internal, not public API.
     *
     * @param term the term of the node's {@link Response.Route}
     * @param move rises each time that the client changes its connection. A session cannot return
     *     to a connection with a lower number, except with 0, which means that the client does not
     *     count
     */
    record Relay(long term, long move) implements Request {}

    /**
     * Asks any node for its {@link Response.Route}, and says that this connection is only a spare.
     * Never relayed. Since version 6. Internal, not public API.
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

    /**
     * A request that is deduplicated by its number within the session, so that it takes effect at
     * most once.
     */
    sealed interface Numbered extends Request {
        SessionId session();

        long number();

        /** Returns the request number up to which the client acknowledges all responses. */
        long answeredUpTo();

        Operation operation();
    }

    /** What a {@link Numbered} request does. Several kinds of request can share an operation. */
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
        DELETE,
        TRANSACT
    }

    default Kind kind() {
        return Kind.TABLE.kindOf(this);
    }

    /**
     * The first version of the protocol that supports this request with these values. A node of an
     * older version closes the connection when it receives such a request.
     */
    default int requiredVersion() {
        return kind().version();
    }

    /**
     * The kinds of request, each with its code in the protocol, its first version and its record.
     * The components of the record, in their order, are the body of the message.
     */
    enum Kind {
        HELLO(1, 1, Hello.class),
        OPEN_SESSION(2, 1, OpenSession.class),
        ATTACH(3, 1, Attach.class),
        CLOSE_SESSION(4, 1, CloseSession.class),
        KEEP_ALIVE(5, 1, KeepAlive.class),
        ACQUIRE(6, 1, Acquire.class),
        CANCEL_ACQUIRE(7, 1, CancelAcquire.class),
        RELEASE(8, 1, Release.class),
        STATUS(9, 1, Status.class),
        DESCRIBE(10, 1, Describe.class),
        MEMBERS(11, 2, Members.class),
        CHANGE_MEMBERSHIP(12, 2, ChangeMembership.class),
        DESCRIBE_MEMBERSHIP(13, 2, DescribeMembership.class),
        READ_BACKUP(14, 2, ReadBackup.class),
        /** An acquire with options that version 1 does not support. */
        ACQUIRE_WITH_OPTIONS(15, 2, Acquire.class),
        EXTEND_HOLD(16, 2, ExtendHold.class),
        DETACH_HOLD(17, 2, DetachHold.class),
        TAKE_UP(18, 2, TakeUp.class),
        RESIZE_SEMAPHORE(19, 2, ResizeSemaphore.class),
        DESCRIBE_LOCK(20, 2, DescribeLock.class),
        COUNT_DOWN(21, 2, CountDown.class),
        CHANGE_USER(22, 2, ChangeUser.class),
        LIST_USERS(23, 2, ListUsers.class),
        RENEW_TOKENS(24, 2, RenewTokens.class),
        IN_USE(25, 2, InUse.class),
        LIST_LOCKS(26, 2, ListLocks.class),
        LIST_SESSIONS(27, 2, ListSessions.class),
        DESCRIBE_WAITS(28, 2, DescribeWaits.class),
        INSPECT_LOCK(29, 2, InspectLock.class),
        DESCRIBE_CALLER(30, 2, DescribeCaller.class),
        FORCE_RELEASE(31, 2, ForceRelease.class),
        END_SESSION(32, 2, EndSession.class),
        TRANSFER_LEADERSHIP(33, 2, TransferLeadership.class),
        SET_QUOTA(34, 2, SetQuota.class),
        LIST_QUOTAS(35, 2, ListQuotas.class),
        DESCRIBE_EXPOSURE(36, 2, DescribeExposure.class),
        COUNT_DOWN_WITH_LIFETIME(37, 3, CountDownWithLifetime.class),
        RESIZE_WITH_LIFETIME(38, 3, ResizeWithLifetime.class),
        DELETE(39, 3, Delete.class),
        LIST_STORED(40, 3, ListStored.class),
        FORCE_DELETE(41, 3, ForceDelete.class),
        FORCE_RELEASE_OF_SESSION(42, 3, ForceReleaseOfSession.class),
        DESCRIBE_CLUSTER(43, 3, DescribeCluster.class),
        LIST_LOCKS_OF_SESSION(44, 3, ListLocksOfSession.class),
        TRANSACT(45, 3, Transact.class),
        DESCRIBE_NODE(46, 4, DescribeNode.class),
        DESCRIBE_PROGRESS(47, 4, DescribeProgress.class),
        CALLER_LEFT(48, 4, CallerLeft.class),
        FINALIZE_UPGRADE(49, 4, FinalizeUpgrade.class),
        READ_HISTORY(50, 4, ReadHistory.class),
        LIST_BUSIEST(51, 4, ListBusiest.class),
        FIRST_ATTEMPT(52, 4, FirstAttempt.class),
        READ_VERSIONS(53, 4, ReadVersions.class),
        DESCRIBE_REDIS_PORT(54, 4, DescribeRedisPort.class),
        GIVE_UP_SESSION(55, 4, GiveUpSession.class),
        AUTHENTICATE(56, 5, Authenticate.class),
        LIST_BUSIEST_FAMILIES(57, 5, ListBusiestFamilies.class),
        DESCRIBE_CERTIFICATES(58, 5, DescribeCertificates.class),
        RELAY(59, 6, Relay.class),
        STAND_BY(60, 6, StandBy.class);

        private static final KindTable<Kind> TABLE =
                new KindTable<>(values(), Kind::code, Kind::type);

        private final int code;
        private final int version;
        private final Class<? extends Request> type;

        Kind(int code, int version, Class<? extends Request> type) {
            this.code = code;
            this.version = version;
            this.type = type;
        }

        /** The first version of the protocol that supports this kind. */
        public int version() {
            return version;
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
