package io.raftlock.server.net;

import io.netty.buffer.ByteBufUtil;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Response;

import java.util.List;

/** Human-readable refusal messages that say what was wrong and what to do. */
final class RefusalText {
    static final String ENDED_BY_RESTORE =
            "the session ended because the cluster was restored after it was opened";

    static final String NODE_TOO_OLD =
            "a node of the cluster is too old for this request: upgrade all nodes, and run \"raft-lock finalize-upgrade\" if the log format is held";

    static final String CLIENT_TOO_OLD =
            "the client is too old for this node: upgrade the client to raft-lock 0.5.0 or later";
    static final String CLIENT_TOO_NEW = "this node is too old for the client: upgrade the node";
    static final String FORMAT_UNKNOWN =
            "the leader does not know yet whether all nodes support this request; retry a little"
                    + " later";

    static final String MEMORY_FULL =
            "the cluster has reached its memory limit: release or delete locks, close sessions, or give its nodes more heap";

    private RefusalText() {}

    /** Explains that no session can be opened during the rest of the restore grace period. */
    static String inRestoreGracePeriod(long remainingMillis) {
        return "%s and grants no locks for another %s s, because earlier leases may not have expired yet"
                .formatted(Response.Refused.RESTORED, (remainingMillis + 999) / 1000);
    }

    /** Describes a denied action, truncated to fit in a response. */
    static String mayNot(String user, String action, List<LockName> locks) {
        String text = "\"%s\" may not %s %s".formatted(user, action, quoted(locks));
        return ByteBufUtil.utf8Bytes(text) <= ProtocolLimits.MAX_METADATA_BYTES
                ? text
                : text.substring(
                                0,
                                text.offsetByCodePoints(
                                        0, ProtocolLimits.MAX_METADATA_BYTES / 4 - 1))
                        + "…";
    }

    static String quoted(List<LockName> locks) {
        return String.join(", ", locks.stream().map(lock -> "\"" + lock + "\"").toList());
    }

    static String of(ErrorCode code) {
        return switch (code) {
            case BUSY -> "the leader has too many requests in flight; retry a little later";
            case MALFORMED -> "a value in the request is out of bounds";
            case UNSUPPORTED_VERSION -> "client and node have no protocol version in common";
            case SESSION_EXPIRED -> "the session has expired, was closed, or never existed";
            case DENIED -> "the secret does not match the session";
            case INVALID_NAME -> "the lock name is not valid";
            case INVALID_TTL -> "the session's TTL is out of bounds";
            case NOT_AVAILABLE -> "the lock is held by another owner";
            case ALREADY_HELD -> "the owner already holds the lock or waits for it";
            case NOT_HOLDER -> "the owner does not hold the lock with this token";
            case QUEUE_FULL -> "too many owners are waiting for the lock";
            case CANCELLED -> "the acquire was cancelled";
            case ALREADY_COMPLETED ->
                    "the client has already acknowledged the response to this request";
            case TOO_MANY_REQUESTS -> "the session has too many unacknowledged requests";
            case TOO_MANY_SESSIONS -> "the cluster has the maximum number of sessions";
            case WRONG_KIND ->
                    "the name is in use as another kind of lock, or with a different number of permits or count";
            case DEADLOCK -> "waiting would close a cycle of owners that wait for each other";
            case UPGRADE_NOT_ALLOWED -> "a read lock cannot be upgraded to the write lock";
            case LIMIT_REACHED -> "the cluster has reached its limit for entries of this kind";
            case TOO_MANY_PERMITS -> "the semaphore has fewer permits than the acquire asks for";
            case CHANGE_REFUSED -> "this membership change is not possible now";
        };
    }
}
