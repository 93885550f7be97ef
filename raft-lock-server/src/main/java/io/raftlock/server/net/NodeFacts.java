package io.raftlock.server.net;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.Response;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.KeyLimits;

import java.util.Optional;
import java.util.function.Consumer;

/** What the front end needs to know about its node. For use by any thread; nothing here blocks. */
public interface NodeFacts {

    /** Returns the answer to Hello, with the protocol version for the connection. */
    Response welcome(int version);

    /** Returns the client address of this node. */
    String ownAddress();

    /** Returns the client address of a member; empty if it is unknown or this node itself. */
    String addressOfOther(String memberId);

    /** Returns why a session cannot have that TTL; empty if it can. */
    Optional<String> objectionToTtl(long ttlMillis);

    /** Describes this node and its state. Answers later, on another thread. */
    void status(Consumer<Response> answer);

    /** Lists the members in the log. Answers later, on another thread. */
    void members(Consumer<Response> answer);

    /** Returns the limits that this node sets for the keys of the Redis port while it leads. */
    default KeyLimits keyLimits() {
        return KeyLimits.NONE;
    }

    /** Returns where Redis clients reach this node, or an empty text if it has no such port. */
    default String redisAddress() {
        return "";
    }

    /** Returns the version and start time of this node, or a refusal if it is only simulated. */
    default Response info() {
        return new Response.Refused(
                ErrorCode.UNSUPPORTED_VERSION, "a simulated node has no version or start time");
    }

    /** Returns how the node is open to strangers, or an empty text. */
    default String exposure() {
        return "";
    }

    default InternalLimits limits() {
        return InternalLimits.STANDARD;
    }

    /** Returns the newest log format that this node can read. */
    default int newestFormat() {
        return Formats.NEWEST;
    }
}
