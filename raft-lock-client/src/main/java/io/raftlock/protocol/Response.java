package io.raftlock.protocol;

import java.util.List;

/**
 * A message from a node: the answer to a request, or a push, which has call id 0. An answer has one
 * of three outcomes: done; refused without effect ({@link Refused}, {@link NotLeader}); or unknown
 * ({@link Unknown}), in which case the client asks again under the same number.
 *
 * <p>Times named {@code clockMillis} and {@code deadlineMillis} are on the cluster clock, which is
 * independent of any wall clock. A deadline of 0 means that there is none.
 */
public sealed interface Response {

    /** The version that both sides speak from now on. */
    record Welcome(int version, String nodeId) implements Response {}

    /** The session is open, and this connection is attached to it. */
    record SessionOpened(SessionId session, long ttlMillis) implements Response {}

    record Attached(SessionId session) implements Response {}

    record SessionClosed() implements Response {}

    /**
     * The session is alive, counted from when the keep-alive was sent: the leader confirmed its
     * leadership after receiving it. Also reports which of the acquires asked about no longer wait:
     * they are granted, or gone (ended, cancelled or never seen). Holds that were ended by force
     * are among the gone ones unasked.
     *
     * @param recalled repeats the recalls of holds that still stand. Since version 2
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
     * A hold: the number of the acquire, the token, and the time at which the hold ends by itself.
     *
     * @param firstSpare the first token for further takes of a cached lock. Only in {@link Granted}
     * @param spareTokens how many there are; without any, the client must not keep the lock
     */
    record Grant(long number, long token, long deadlineMillis, long firstSpare, int spareTokens) {
        public Grant(long number, long token, long deadlineMillis) {
            this(number, token, deadlineMillis, 0, 0);
        }
    }

    /** The lock is granted. An answer or a push. */
    record Granted(Grant grant, long clockMillis) implements Response {}

    /** The acquire waits. The head of the queue has position 1. */
    record Queued(int position) implements Response {}

    /** The acquire neither waits nor holds, and never will. */
    record Cancelled() implements Response {}

    record Released() implements Response {}

    record Refused(ErrorCode code, String message) implements Response {}

    /**
     * As an answer: this node does not lead. As a push: there is a new leader, or this node has
     * lost its leadership. The address is the client address of the leader, or empty if unknown; a
     * push may name the node itself.
     */
    record NotLeader(String leaderAddress) implements Response {}

    /**
     * The request may or may not have taken effect; a retry under the same number gets the answer.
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
     * @param digest of the whole replicated state, equal on nodes with equal {@code appliedIndex}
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
     * @param client that opened the session of the holder
     * @param metadata of the acquire
     * @param waiters how many wait for the lock
     * @param lastToken as in {@link LockParty}
     */
    record LockHeld(
            long token,
            SessionId session,
            ClientMetadata client,
            String metadata,
            int waiters,
            long lastToken)
            implements Response {
        public LockHeld(
                long token,
                SessionId session,
                ClientMetadata client,
                String metadata,
                int waiters) {
            this(token, session, client, metadata, waiters, token);
        }

        /** As in {@link LockParty}. */
        public boolean isCached() {
            return lastToken > token;
        }
    }

    /**
     * A lock that somebody holds or waits for.
     *
     * @param limit permits that the lock has
     * @param clockMillis the cluster clock
     * @param holders the oldest first; those that fit into a frame
     * @param holderCount how many there are
     * @param waiters in the order of the queue; those that fit into a frame
     * @param waiterCount how many there are
     */
    record LockDetails(
            LockMode.Kind lockKind,
            int limit,
            long clockMillis,
            List<LockParty> holders,
            int holderCount,
            List<LockParty> waiters,
            int waiterCount)
            implements Response {
        public LockDetails {
            holders = List.copyOf(holders);
            waiters = List.copyOf(waiters);
        }
    }

    /** The lock is free. */
    record LockFree() implements Response {}

    /**
     * The members in the node's log, by the addresses at which they reach each other.
     *
     * @param ownAddress of the node that answers, which need not be a member
     */
    record Members(String ownAddress, List<String> addresses) implements Response {
        public Members {
            addresses = List.copyOf(addresses);
        }
    }

    /**
     * The change of the membership has begun, or is under way already.
     *
     * @param version of the membership with the change under way. An older one, as a node may still
     *     have it, does not show whether the change is complete.
     */
    record ChangeAccepted(long version) implements Response {}

    /** What remains of the count of a latch; 0 if it is open. */
    record Counted(int remaining) implements Response {}

    /** The request took effect. */
    record Done() implements Response {}

    /**
     * The members that the node knows.
     *
     * @param version rises with each change; 0 if the cluster does not keep its members yet, as
     *     some of them run an older version
     */
    record Membership(long version, List<Member> members) implements Response {
        public Membership {
            members = List.copyOf(members);
        }
    }

    /** A member, and how far it takes part. */
    record Member(MemberAddresses addresses, MemberState state) {}

    /**
     * A part of a backup.
     *
     * @param backup names it in further requests
     * @param length of the whole backup, in bytes
     */
    record BackupPart(long backup, long length, Bytes bytes) implements Response {}

    /** Some of the users, in the order of their names; none after the last. */
    record Users(List<User> users) implements Response {
        public Users {
            users = List.copyOf(users);
        }
    }

    /**
     * A user and what it may do.
     *
     * @param hasSecret false for one who shows a certificate
     */
    record User(String name, boolean hasSecret, List<Right> rights) {
        public User {
            rights = List.copyOf(rights);
        }
    }

    /**
     * Push: the lock of that acquire is wanted back.
     *
     * @param graceMillis after which the hold is over, if an operator frees the lock; 0 if somebody
     *     asks for a cached lock
     * @param reason that the operator gave; empty in the answer to a keep-alive
     */
    record Recall(long number, long token, long graceMillis, String reason) implements Response {}

    /**
     * A page of locks, each with its oldest holder and none of its waiters.
     *
     * @param cursor for the next page, or empty after the last. Any page can be without locks
     */
    record Locks(long clockMillis, List<LockSummary> locks, String cursor) implements Response {
        public Locks {
            locks = List.copyOf(locks);
        }
    }

    /**
     * A page of sessions.
     *
     * @param cursor for the next page, or empty after the last. Any page can be without sessions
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

    /** Some of the quotas, in order; none after the last. */
    record Quotas(List<QuotaUsage> quotas) implements Response {
        public Quotas {
            quotas = List.copyOf(quotas);
        }
    }

    /** How the node is open to strangers, for people; empty if it is not, or if that is meant. */
    record Exposure(String text) implements Response {}

    /**
     * Push: the cluster has ended the wait of that acquire without granting it. Since version 3.
     */
    record WaitRefused(long number, Refused why) implements Response {}

    /**
     * A page of latches, resized semaphores and reservations. Since version 3.
     *
     * @param cursor for the next page, or empty after the last. Any page can be without entries
     */
    record Stored(long clockMillis, List<StoredSummary> entries, String cursor)
            implements Response {
        public Stored {
            entries = List.copyOf(entries);
        }
    }

    /** How many names of a {@link Request.ForceDelete} had something to delete. Since version 3. */
    record Deleted(int count) implements Response {}

    /**
     * The cluster as one node sees it. Since version 3.
     *
     * @param clusterId random id of the cluster; empty if the node is not a member of one
     */
    record ClusterView(String clusterId, List<MemberView> members) implements Response {
        public ClusterView {
            members = List.copyOf(members);
        }
    }

    /**
     * A member as one node sees it.
     *
     * @param isReachable whether it answers that node as a member of the same cluster
     * @param configuredClient the client address in the member's own configuration; empty if
     *     unknown
     */
    record MemberView(Member member, boolean isReachable, String configuredClient) {}

    /** The transaction has taken effect. Since version 3. */
    record Transacted(KeyResult result) implements Response {}

    /**
     * What a node runs, and since when. Since version 4. Internal, not public API.
     *
     * @param version of raft-lock, such as 0.3.0
     * @param startedEpochMillis by the node's wall clock; changes only with a restart
     * @param format of the log, as far as the node has applied it
     * @param newestFormat that the node can read
     * @param isFormatHeld whether it knows that a member keeps the format from rising to that
     */
    record NodeInfo(
            String version,
            long startedEpochMillis,
            int format,
            int newestFormat,
            boolean isFormatHeld)
            implements Response {}

    /**
     * Whether the cluster can grant locks, as one node sees it. Since version 4. Internal, not
     * public API.
     *
     * @param obstacle why it cannot, apart from a grace period; or empty
     * @param graceLeftMillis what is left of the grace period after a restore, or 0
     * @param behind ids of the voters that are reachable, but stalled or far behind
     * @param appliedIndex of this node, now. That in its status is as old as its digest
     */
    record Progress(String obstacle, long graceLeftMillis, List<String> behind, long appliedIndex)
            implements Response {
        public Progress {
            behind = List.copyOf(behind);
        }
    }

    /**
     * A page of a node's history. Since version 4. Internal, not public API.
     *
     * @param nowMillis on the node, since the epoch
     * @param position of the last entry that the node has applied
     * @param gaps what the history lacks of the whole query, not only of this page
     * @param cursor for the next page, or {@link HoldRecord.Id#START} after the last
     * @param otherNodes the client addresses of the other members that the node reaches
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

    /** The busiest locks of the last minutes. Since version 4. Internal, not public API. */
    record Busiest(String nodeId, long windowMillis, List<LockActivity> locks) implements Response {
        public Busiest {
            locks = List.copyOf(locks);
        }
    }

    /** In the order of the request's names. Since version 4. Internal, not public API. */
    record Versions(List<KeyVersion> versions) implements Response {
        public Versions {
            versions = List.copyOf(versions);
        }
    }

    /**
     * Where Redis clients reach a node. Since version 4. Internal, not public API.
     *
     * @param address empty if the node has no Redis port
     */
    record RedisPort(String address) implements Response {}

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
        REDIS_PORT(42, RedisPort.class);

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
