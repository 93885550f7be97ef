package io.raftlock.server.redis;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.gateway.GatewayNode;
import io.raftlock.server.gateway.GatewayPlatform;
import io.raftlock.server.gateway.Link;
import io.raftlock.server.lock.KeyLimits;
import io.raftlock.server.log.Leadership;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One caller's session and its link to the leader. The session owns no keys; it only provides the
 * caller's rights, quotas and request numbers. It is <i>attached</i>, and thus ready for requests,
 * once the leader has accepted it on the current link.
 */
final class LeaderSession {
    /** The client name of anonymous callers in quotas and listings. */
    static final String CLIENT_NAME = KeyLimits.CLIENT_NAME;

    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * The dependencies and settings shared by all sessions of a node.
     *
     * @param ttlMillis the TTL of each session
     */
    record Context(GatewayNode node, GatewayPlatform platform, long ttlMillis) {}

    /** Sends requests through the session and receives the session's events. */
    interface Owner {
        /** Called when the session is ready for requests. */
        void attached();

        /**
         * Called when the session has ended. Its request numbers do not carry over to the next one.
         */
        void ended();

        /** Called when the leader refuses the session for a reason that is not transient. */
        void refused(Refusal refusal);

        /** Called with a message that the leader has pushed, or with a keep-alive response. */
        void received(Response message);
    }

    private final Context context;
    private final RedisCaller caller;
    private final Owner owner;
    private SessionSecret secret = newSecret();
    private @Nullable SessionId id;
    private @Nullable Link link;
    private String leaderId = "";
    private boolean isAttached;
    private String problem = "";

    LeaderSession(Context context, RedisCaller caller, Owner owner) {
        this.context = context;
        this.caller = caller;
        this.owner = owner;
    }

    private static SessionSecret newSecret() {
        return new SessionSecret(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /** Returns the session's id if the session is ready for requests, and null otherwise. */
    @Nullable SessionId attachedId() {
        return isAttached ? id : null;
    }

    boolean hasId(SessionId other) {
        return other.equals(id);
    }

    /** Returns the protocol version of the link to the leader, or 0 without one. */
    int leaderVersion() {
        return link == null ? 0 : link.version();
    }

    /** Whether the leader has opened the session. An open session is not necessarily attached. */
    boolean isOpen() {
        return id != null;
    }

    /** Returns the reason why the session is not attached, for error replies. */
    String problem() {
        return problem.isEmpty() ? Upstream.NO_LEADER : problem;
    }

    /** Connects to the current leader if necessary, closing any link to a former leader. */
    void connect() {
        Leadership leadership = context.node().leadership();
        if (link != null && !leadership.leaderId().equals(leaderId)) {
            link.close();
        }
        Link newLink = link == null ? context.platform().toLeader(leadership, caller) : null;
        if (newLink == null) {
            return;
        }
        link = newLink;
        leaderId = leadership.leaderId();
        newLink.onClose(
                () -> {
                    link = null;
                    isAttached = false;
                });
        newLink.onPush(this::onPush);
        handleWhenAnswered(newLink, newLink.welcome());
    }

    private void handleWhenAnswered(Link source, CompletableFuture<Response> answer) {
        answer.thenAccept(response -> onResponse(source, response));
    }

    private void onResponse(Link source, Response answer) {
        if (source != link) {
            return;
        }
        if (answer instanceof Response.Welcome) {
            ClientMetadata client = new ClientMetadata(CLIENT_NAME, caller.host(), 0);
            handleWhenAnswered(
                    source,
                    source.ask(
                            id == null
                                    ? new Request.OpenSession(secret, context.ttlMillis(), client)
                                    : new Request.Attach(id, secret)));
        } else if (answer instanceof Response.SessionOpened opened) {
            id = opened.session();
            markAttached();
        } else if (answer instanceof Response.Attached) {
            markAttached();
        } else if (answer instanceof Response.KeptAlive) {
            owner.received(answer);
        } else if (answer instanceof Response.Refused refused) {
            onRefused(source, refused);
        } else {
            problem = "";
            source.close();
        }
    }

    private void markAttached() {
        problem = "";
        isAttached = true;
        owner.attached();
    }

    private void onRefused(Link source, Response.Refused refused) {
        if (refused.code() == ErrorCode.BUSY) {
            problem = refused.message();
            source.close();
            return;
        }
        abandon();
        if (refused.code() == ErrorCode.DENIED) {
            owner.refused(
                    new Refusal(
                            caller.login() == null
                                    ? "NOAUTH Authentication required: send AUTH user secret"
                                    : "WRONGPASS " + refused.message()));
        } else if (refused.code() != ErrorCode.SESSION_EXPIRED) {
            owner.refused(Refusal.byPolicy(refused.message()));
        }
    }

    private void onPush(Response push) {
        if (push instanceof Response.SessionEnded) {
            abandon();
        } else {
            owner.received(push);
        }
    }

    /** Sends a request. The session must be attached. */
    CompletableFuture<Response> ask(Request request) {
        if (link == null) {
            throw new IllegalStateException("no link to the leader");
        }
        return link.ask(request);
    }

    /** Keeps the session alive, and asks for the status of the given acquires. */
    void keepAlive(List<Long> acquireNumbers) {
        if (link != null && id != null && isAttached) {
            handleWhenAnswered(link, link.ask(new Request.KeepAlive(id, acquireNumbers)));
        }
    }

    /** Closes the session if the leader is reachable, and otherwise lets it expire. */
    void abandon() {
        SessionId oldId = id;
        SessionSecret oldSecret = secret;
        id = null;
        secret = newSecret();
        if (link != null && oldId != null && isAttached) {
            link.ask(new Request.CloseSession(oldId, oldSecret));
        }
        if (link != null) {
            link.close();
        }
        owner.ended();
    }
}
