package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.KeyLimits;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the front end needs to know about its node. For use by any thread; nothing here blocks. */
public interface NodeFacts {

    String nodeId();

    /**
     * Returns the cluster that this node belongs to. By default it has neither a name nor an id, so
     * that an in-memory node can stand in for any cluster.
     */
    default ClusterIdentity identity() {
        return new ClusterIdentity("", "", true, ownAddress(), List.of(), List.of());
    }

    /** Returns the client address of this node. */
    String ownAddress();

    /**
     * Returns the client address of another member, or an empty string if the id is unknown or
     * identifies this node.
     */
    String addressOfOther(String memberId);

    /** Returns why the session TTL is not allowed, or empty if it is. */
    Optional<String> objectionToTtl(long ttlMillis);

    /** Describes this node and its state. Responds asynchronously, on another thread. */
    void status(Consumer<Response> callback);

    /**
     * Lists the cluster members recorded in the log. Responds asynchronously, on another thread.
     */
    void members(Consumer<Response> callback);

    /** Returns the limits on Redis keys that this node sets while it is the leader. */
    default KeyLimits keyLimits() {
        return KeyLimits.NONE;
    }

    /** Returns where Redis clients reach this node, or an empty string if it has no such port. */
    default String redisAddress() {
        return "";
    }

    /** Returns the version and start time of this node, or a refusal if it is only simulated. */
    default Response info() {
        return new Response.Refused(
                ErrorCode.UNSUPPORTED_VERSION, "a simulated node has no version or start time");
    }

    /** Whether the node serves nobody while the cluster has no users. */
    default boolean isClosed() {
        return false;
    }

    /** Describes what an operator has left open on a closed node, or returns an empty string. */
    default String exposure() {
        return "";
    }

    /** Returns a warning for each of the node's certificates that has expired, or soon will. */
    default List<String> certificateWarnings() {
        return List.of();
    }

    default InternalLimits limits() {
        return InternalLimits.STANDARD;
    }

    /** Returns the newest log format that this node can read. */
    default int newestFormat() {
        return Formats.NEWEST;
    }
}
