package io.raftlock.protocol;

import java.util.List;
import java.util.Set;

/**
 * A message from a node: the answer to a request, or a <em>push</em>, which is unsolicited and has
 * call id 0. An answer has one of three outcomes: done; refused without effect ({@link Refused},
 * {@link NotLeader}); or unknown ({@link Unknown}), in which case the client retries with the same
 * request number.
 *
 * <p>Times named {@code clockMillis} and {@code deadlineMillis} are on the cluster clock, which is
 * independent of any wall clock. A deadline of 0 means that there is none. "Since version" refers
 * to the protocol version.
 */
public sealed interface Response {

    /**
     * Answers a {@link Request.Hello} with the protocol version that both sides use from now on.
     */
    record Welcome(int version, String nodeId) implements Response {}

    /**
     * The cluster that a node belongs to, pushed before its {@link Welcome}. An empty text means
     * "unknown".
     *
     * @param isMember false while the node is starting or waiting to join
     * @param address the node's advertised client address
     * @param disks the shortened disk ids of the members. A backup has these, but not the cluster
     *     id
     * @param predecessors the ids and {@code disks} of the clusters that this one has replaced
     */
    record ClusterIdentity(
            String name,
            String id,
            boolean isMember,
            String address,
            List<String> disks,
            List<String> predecessors)
            implements Response {
        /** Stands for a node that has not said which cluster it belongs to. */
        public static final ClusterIdentity UNKNOWN =
                new ClusterIdentity("", "", true, "", List.of(), List.of());

        public ClusterIdentity {
            disks = List.copyOf(disks);
            predecessors = List.copyOf(predecessors);
        }
    }

    /** The session is open, and this connection is attached to it. */
    record SessionOpened(SessionId session, long ttlMillis) implements Response {}

    record Attached(SessionId session) implements Response {}

    record SessionClosed() implements Response {}

    /**
     * Confirms that the session's TTL is renewed, counted from when the keep-alive was sent. This
     * is safe because the leader confirmed its leadership after receiving the keep-alive.
     *
     * @param grants the grants of any acquires queried in {@link Request.KeepAlive#pending}
     * @param gone the request numbers of the queried acquires that have ended, were cancelled or
     *     were never seen. Forcibly released holds are included even if they were not queried
     * @param recalled the recalls of current holds, repeated in case a push was lost
     */
    record KeptAlive(long clockMillis, List<Grant> grants, List<Long> gone, List<Recall> recalled)
            implements Response {
        public KeptAlive {
            grants = List.copyOf(grants);
            gone = List.copyOf(gone);
            recalled = List.copyOf(recalled);
        }

        public KeptAlive(long clockMillis, List<Grant> grants, List<Long> gone) {
            this(clockMillis, grants, gone, List.of());
        }
    }

    /**
     * A hold: the request number of its acquire, its token and its deadline. A client that caches
     * the lock reacquires it locally, each time with the next of the grant's <em>spare tokens</em>.
     *
     * @param firstSpare the first spare token; set only if the grant is part of a {@link Granted}
     * @param spareTokens the number of spare tokens; if 0, the client must not cache the lock
     */
    record Grant(long number, long token, long deadlineMillis, long firstSpare, int spareTokens) {
        public Grant(long number, long token, long deadlineMillis) {
            this(number, token, deadlineMillis, 0, 0);
        }
    }

    /**
     * The lock is granted. Sent as the answer to an acquire, or as a push if the acquire was
     * queued.
     */
    record Granted(Grant grant, long clockMillis) implements Response {}

    /** The acquire is waiting in the lock's queue. The head of the queue has position 1. */
    record Queued(int position) implements Response {}

    /** The acquire is cancelled: it is neither queued nor granted, and never will be. */
    record Cancelled() implements Response {}

    record Released() implements Response {}

    record Refused(ErrorCode code, String message) implements Response {
        /**
         * How the message begins if a session is refused as {@link ErrorCode#BUSY} in a restore
         * grace period.
         */
        public static final String RESTORED = "the cluster was restored";
    }

    /**
     * As an answer: this node is not the leader. As a push: there is a new leader, or this node has
     * lost its leadership. The address is the client address of the leader, or empty if unknown; a
     * push may name the node itself.
     */
    record NotLeader(String leaderAddress) implements Response {}

    /**
     * The request may or may not have taken effect; a retry with the same request number returns
     * the outcome.
     */
    record Unknown(String message) implements Response {}

    /** Push: the session has ended. */
    record SessionEnded(SessionId session, EndReason reason) implements Response {}

    /** Push: a hold of the session has ended, though its owner did not release it. */
    record HoldEnded(long number, long token, EndReason reason) implements Response {}

    /**
     * The status of a node.
     *
     * @param role LEADER, FOLLOWER, CANDIDATE and so on, as in the Raft paper
     * @param appliedIndex last log index included in {@code digest}
     * @param digest the digest of the whole replicated state, equal on nodes with equal {@code
     *     appliedIndex}
     */
    record NodeStatus(
            String nodeId,
            String role,
            long term,
            String leaderId,
            long appliedIndex,
            String digest,
            int sessions,
            int holds,
            int waiters)
            implements Response {}

    /**
     * The lock is held.
     *
     * @param client the client that opened the session of the holder
     * @param metadata the metadata of the acquire
     * @param waiters the number of waiters
     * @param lastToken the highest token that the holder can have; above {@code token} if it caches
     *     the lock
     * @param isBeingReleased see {@link LockParty}
     */
    record LockHeld(
            long token,
            SessionId session,
            ClientMetadata client,
            String metadata,
            int waiters,
            long lastToken,
            boolean isInDoubt,
            boolean isBeingReleased)
            implements Response {
        public LockHeld(
                long token,
                SessionId session,
                ClientMetadata client,
                String metadata,
                int waiters,
                long lastToken) {
            this(token, session, client, metadata, waiters, lastToken, false, false);
        }

        public LockHeld(
                long token,
                SessionId session,
                ClientMetadata client,
                String metadata,
                int waiters) {
            this(token, session, client, metadata, waiters, token);
        }

        /** Whether the holder's client caches the lock. */
        public boolean isCached() {
            return lastToken > token;
        }
    }

    /**
     * A lock that has holders or waiters.
     *
     * @param limit the lock's total number of permits
     * @param clockMillis the cluster clock
     * @param holders as many holders as fit into a frame, oldest first
     * @param holderCount the total number of holders
     * @param waiters as many waiters as fit into a frame, in queue order
     * @param waiterCount the total number of waiters
     * @param isInDoubt whether the holder may have handed the lock over under an earlier leader
     */
    record LockDetails(
            LockMode.Kind lockKind,
            int limit,
            long clockMillis,
            List<LockParty> holders,
            int holderCount,
            List<LockParty> waiters,
            int waiterCount,
            boolean isInDoubt)
            implements Response {
        public LockDetails {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }

        public LockDetails(
                LockMode.Kind lockKind,
                int limit,
                long clockMillis,
                List<LockParty> holders,
                int holderCount,
                List<LockParty> waiters,
                int waiterCount) {
            this(lockKind, limit, clockMillis, holders, holderCount, waiters, waiterCount, false);
        }

        /** Whether the token belongs to a listed holder that is not in doubt. */
        public boolean isCurrent(long token) {
            return !isInDoubt
                    && holders.stream()
                            .anyMatch(each -> each.token() <= token && token <= each.lastToken());
        }

        /** Whether the token is taken to be from an earlier hold. */
        public boolean isStale(long token) {
            // The holders of a shared lock may release it in any order. If all of them are listed,
            // any other token is therefore stale, even if it is greater than all the listed tokens.
            boolean isShared = limit > 1 || holderCount > 1;
            return !isCurrent(token)
                    && (holders.isEmpty()
                            || (isShared && holders.size() == holderCount)
                            || holders.stream().anyMatch(each -> token < each.token()));
        }
    }

    /** The lock is free. */
    record LockFree() implements Response {}

    /**
     * The Raft addresses of the members in the node's log.
     *
     * @param ownAddress the address of the responding node, which need not be a member
     */
    record Members(String ownAddress, List<String> addresses) implements Response {
        public Members {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * The membership change has begun, or was already in progress.
     *
     * @param version the membership version that includes the change. A node may still report an
     *     older version, which does not show whether the change is complete
     */
    record ChangeAccepted(long version) implements Response {}

    /** The remaining count of a latch; 0 if it is open. */
    record Counted(int remaining) implements Response {}

    /** The request took effect. */
    record Done() implements Response {}

    /**
     * The members that the node knows.
     *
     * @param version increases with each change; 0 if the cluster does not record its membership
     *     yet
     */
    record Membership(long version, List<Member> members) implements Response {
        public Membership {
            members = List.copyOf(members);
        }
    }

    /** A member and its status. */
    record Member(MemberAddresses addresses, MemberState state) {}

    /**
     * A part of a backup.
     *
     * @param backup the backup's id, for further requests
     * @param length the length of the whole backup, in bytes
     */
    record BackupPart(long backup, long length, Bytes bytes) implements Response {}

    /** A page of users in name order; empty after the last page. */
    record Users(List<User> users) implements Response {
        public Users {
            users = List.copyOf(users);
        }
    }

    /**
     * A user and its rights.
     *
     * @param hasSecret false for a user who authenticates with a certificate
     */
    record User(String name, boolean hasSecret, List<Right> rights) {
        public User {
            rights = List.copyOf(rights);
        }
    }

    /**
     * A {@link Users} response with optional field 4.
     *
     * @param secretOnly the names of the page's users for whom a certificate is refused
     */
    record MarkedUsers(Users page, Set<String> secretOnly) implements Response {
        public MarkedUsers {
            secretOnly = Set.copyOf(secretOnly);
        }

        @Override
        public Kind kind() {
            return Kind.USERS;
        }
    }

    /**
     * Push: asks the client to give up a hold, because the lock is cached and wanted elsewhere, or
     * is being released by force.
     *
     * @param number the request number of the hold's acquire
     * @param graceMillis the revocation grace period, after which the hold is lost; 0 for an
     *     ordinary recall of a cached lock
     * @param reason the reason that the operator gave; empty in the answer to a keep-alive
     */
    record Recall(long number, long token, long graceMillis, String reason) implements Response {
        /** The shortest revocation grace period. */
        public static final long AT_ONCE = 1;
    }

    /**
     * A page of locks, each with its oldest holder and none of its waiters.
     *
     * @param cursor the cursor for the next page, or empty after the last. Any page may be empty
     */
    record Locks(long clockMillis, List<LockSummary> locks, String cursor) implements Response {
        public Locks {
            locks = List.copyOf(locks);
        }
    }

    /**
     * A page of sessions.
     *
     * @param cursor the cursor for the next page, or empty after the last. Any page may be empty
     */
    record Sessions(List<SessionSummary> sessions, String cursor) implements Response {
        public Sessions {
            sessions = List.copyOf(sessions);
        }
    }

    /**
     * The locks that have waiters, the longest queue first, each with its first holders and
     * waiters.
     *
     * @param isComplete false if there may be more such locks
     */
    record Waits(long clockMillis, List<LockSummary> locks, boolean isComplete)
            implements Response {
        public Waits {
            locks = List.copyOf(locks);
        }
    }

    /** A page of quotas, in order; empty after the last page. */
    record Quotas(List<QuotaUsage> quotas) implements Response {
        public Quotas {
            quotas = List.copyOf(quotas);
        }
    }

    /**
     * A human-readable description of how the node is exposed without TLS or authentication; empty
     * if the node is not exposed, or is exposed intentionally.
     */
    record Exposure(String text) implements Response {}

    /**
     * Push: the cluster has ended the wait of the acquire with this request number, without
     * granting the lock.
     */
    record WaitRefused(long number, Refused why) implements Response {}

    /**
     * Push: everybody ahead of this marked acquire has released the lock, so it may be used before
     * the grant is committed. A deposed leader can send this, so it renews no lease.
     */
    record GrantedEarly(long number, long token) implements Response {}

    /**
     * A page of latches, resized semaphores and reservations.
     *
     * @param cursor the cursor for the next page, or empty after the last. Any page may be empty
     */
    record Stored(long clockMillis, List<StoredSummary> entries, String cursor)
            implements Response {
        public Stored {
            entries = List.copyOf(entries);
        }
    }

    /**
     * Answers a {@link Request.ForceDelete} with the number of names that it affected. A name
     * counts if its latch, its reservation or the permit count of its resized semaphore was
     * deleted.
     */
    record Deleted(int count) implements Response {}

    /**
     * The cluster as one node sees it.
     *
     * @param clusterId the random id of the cluster; empty if the node is not a member of one
     */
    record ClusterView(String clusterId, List<MemberView> members) implements Response {
        public ClusterView {
            members = List.copyOf(members);
        }
    }

    /**
     * A member as one node sees it.
     *
     * @param isReachable whether the member answers the reporting node as a member of the same
     *     cluster
     * @param configuredClient the client address in the member's own configuration; empty if
     *     unknown
     */
    record MemberView(Member member, boolean isReachable, String configuredClient) {}

    /** The {@link KeyTransaction} has taken effect. */
    record Transacted(KeyResult result) implements Response {}

    /**
     * A node's version and start time.
     *
     * @param version the version of raft-lock, such as 0.3.0
     * @param startedEpochMillis the start time on the node's wall clock; changes only with a
     *     restart
     * @param format the log format in effect at the last entry that the node has applied
     * @param newestFormat the newest format that the node can read
     * @param isFormatHeld whether the node knows of a member whose {@code hold-format} setting
     *     keeps the format below the newest
     */
    record NodeInfo(
            String version,
            long startedEpochMillis,
            int format,
            int newestFormat,
            boolean isFormatHeld)
            implements Response {}

    /**
     * Whether the cluster can grant locks, as one node sees it.
     *
     * @param obstacle what prevents grants, apart from the restore grace period; empty if nothing
     *     does
     * @param graceLeftMillis the remainder of the restore grace period, or 0
     * @param behind the ids of the voters that are reachable, but stalled or far behind
     * @param appliedIndex the node's current applied index. The one in {@link NodeStatus} is only
     *     as recent as the digest
     */
    record Progress(String obstacle, long graceLeftMillis, List<String> behind, long appliedIndex)
            implements Response {
        public Progress {
            behind = List.copyOf(behind);
        }
    }

    /**
     * A page of a node's lock history.
     *
     * @param nowMillis the node's current epoch time
     * @param position the position of the last entry that the node has applied
     * @param gaps the ranges of the log whose holds are missing. The list covers the whole query,
     *     not only this page
     * @param cursor the cursor for the next page, or {@link HoldRecord.Id#START} after the last
     * @param otherNodes the client addresses of the other members that the node can reach
     */
    record History(
            String nodeId,
            long nowMillis,
            long position,
            List<HoldRecord> holds,
            List<HistoryGap> gaps,
            HoldRecord.Id cursor,
            List<String> otherNodes)
            implements Response {
        public History {
            holds = List.copyOf(holds);
            gaps = List.copyOf(gaps);
            otherNodes = List.copyOf(otherNodes);
        }

        public boolean isLast() {
            return cursor.equals(HoldRecord.Id.START);
        }
    }

    /** A node's warnings about expiring certificates. */
    record Certificates(List<String> warnings) implements Response {
        public Certificates {
            warnings = List.copyOf(warnings);
        }
    }

    /** The busiest locks of the last few minutes. */
    record Busiest(String nodeId, long windowMillis, List<LockActivity> locks) implements Response {
        public Busiest {
            locks = List.copyOf(locks);
        }
    }

    /** The versions of Redis keys, in the order of the request's names. */
    record Versions(List<KeyVersion> versions) implements Response {
        public Versions {
            versions = List.copyOf(versions);
        }
    }

    /**
     * The address of a node's Redis port.
     *
     * @param address empty if the node has no Redis port
     */
    record RedisPort(String address) implements Response {}

    /**
     * How a node can serve this connection. Pushed before its {@link Welcome}, and after each
     * change.
     *
     * @param term the leader's term
     * @param leaderAddress the leader's client address, or empty if unknown
     * @param relays whether the node can pass requests to the leader; see {@link Request.Relay}
     */
    record Route(long term, String leaderAddress, boolean leads, boolean relays)
            implements Response {}

    default Kind kind() {
        return Kind.TABLE.kindOf(this);
    }

    /**
     * The kinds of response, each with its code in the protocol, and its record. The components of
     * the record, in their order, are the body of the message.
     */
    enum Kind {
        WELCOME(1, Welcome.class),
        SESSION_OPENED(2, SessionOpened.class),
        ATTACHED(3, Attached.class),
        SESSION_CLOSED(4, SessionClosed.class),
        KEPT_ALIVE(5, KeptAlive.class),
        GRANTED(6, Granted.class),
        QUEUED(7, Queued.class),
        CANCELLED(8, Cancelled.class),
        RELEASED(9, Released.class),
        REFUSED(10, Refused.class),
        NOT_LEADER(11, NotLeader.class),
        UNKNOWN(12, Unknown.class),
        SESSION_ENDED(13, SessionEnded.class),
        HOLD_ENDED(14, HoldEnded.class),
        NODE_STATUS(15, NodeStatus.class),
        LOCK_HELD(16, LockHeld.class),
        LOCK_FREE(17, LockFree.class),
        MEMBERS(18, Members.class),
        CHANGE_ACCEPTED(19, ChangeAccepted.class),
        MEMBERSHIP(20, Membership.class),
        BACKUP_PART(21, BackupPart.class),
        LOCK_DETAILS(22, LockDetails.class),
        DONE(23, Done.class),
        COUNTED(24, Counted.class),
        USERS(25, Users.class),
        RECALL(26, Recall.class),
        LOCKS(27, Locks.class),
        SESSIONS(28, Sessions.class),
        WAITS(29, Waits.class),
        QUOTAS(30, Quotas.class),
        EXPOSURE(31, Exposure.class),
        WAIT_REFUSED(32, WaitRefused.class),
        STORED(33, Stored.class),
        DELETED(34, Deleted.class),
        CLUSTER_VIEW(35, ClusterView.class),
        TRANSACTED(36, Transacted.class),
        NODE_INFO(37, NodeInfo.class),
        PROGRESS(38, Progress.class),
        HISTORY(39, History.class),
        BUSIEST(40, Busiest.class),
        VERSIONS(41, Versions.class),
        REDIS_PORT(42, RedisPort.class),
        CLUSTER_IDENTITY(43, ClusterIdentity.class),
        CERTIFICATES(44, Certificates.class),
        ROUTE(45, Route.class),
        GRANTED_EARLY(46, GrantedEarly.class);

        private static final KindTable<Kind> TABLE =
                new KindTable<>(values(), Kind::code, Kind::type);

        private final int code;
        private final Class<? extends Response> type;

        Kind(int code, Class<? extends Response> type) {
            this.code = code;
            this.type = type;
        }

        int code() {
            return code;
        }

        Class<? extends Response> type() {
            return type;
        }

        static Kind of(int code) {
            Kind kind = TABLE.find(code);
            if (kind == null) {
                throw new ProtocolException("unknown response kind " + code);
            }
            return kind;
        }
    }
}
