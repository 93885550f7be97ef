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
 * The session of one caller, and its link to the leader. It holds no key: it has the caller's
 * rights and quotas, and numbers its requests.
 */
final class LeaderSession {
    /** By which quotas and lists know callers without a user. */
    static final String CLIENT_NAME = KeyLimits.CLIENT_NAME;

    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * What all sessions of a node share.
     *
     * @param ttlMillis of each session
     */
    record Route(GatewayNode node, GatewayPlatform platform, long ttlMillis) {}

    /** Who sends requests in the session. */
    interface Owner {
        /** Requests can be sent. */
        void attached();

        /** The session has ended. The next one has other numbers. */
        void ended();

        /** There is no session, for a reason that will not pass soon. */
        void refused(Refusal why);

        /** A push, or the answer to a keep-alive. */
        void heard(Response news);
    }

    private final Route route;
    private final RedisCaller caller;
    private final Owner owner;
    private SessionSecret secret = newSecret();
    private @Nullable SessionId id;
    private @Nullable Link link;
    private String leaderId = "";
    private boolean isAttached;
    private String problem = "";

    LeaderSession(Route route, RedisCaller caller, Owner owner) {
        this.route = route;
        this.caller = caller;
        this.owner = owner;
    }

    private static SessionSecret newSecret() {
        return new SessionSecret(RANDOM.nextLong(), RANDOM.nextLong());
    }

    /** Returns the id, if requests can be sent; otherwise null. */
    @Nullable SessionId attachedId() {
        return isAttached ? id : null;
    }

    boolean is(SessionId other) {
        return other.equals(id);
    }

    /** Returns the protocol version of the link to the leader, or 0 without one. */
    int leaderVersion() {
        return link == null ? 0 : link.version();
    }

    boolean isOpen() {
        return id != null;
    }

    /** Returns why there is no attached session. */
    String problem() {
        return problem.isEmpty() ? Upstream.NO_LEADER : problem;
    }

    /** Connects to the leader, or leaves a node that no longer is. Does nothing otherwise. */
    void connect() {
        Leadership leadership = route.node().leadership();
        if (link != null && !leadership.leaderId().equals(leaderId)) {
            link.close();
        }
        Link opened = link == null ? route.platform().toLeader(leadership, caller) : null;
        if (opened == null) {
            return;
        }
        link = opened;
        leaderId = leadership.leaderId();
        opened.onClose(
                () -> {
                    link = null;
                    isAttached = false;
                });
        opened.onPush(this::heard);
        whenAnswered(opened, opened.welcome());
    }

    private void whenAnswered(Link on, CompletableFuture<Response> answer) {
        CompletableFuture<Void> unused = answer.thenAccept(response -> answered(on, response));
    }

    private void answered(Link on, Response answer) {
        if (on != link) {
            return;
        }
        if (answer instanceof Response.Welcome) {
            ClientMetadata client = new ClientMetadata(CLIENT_NAME, caller.host(), 0);
            whenAnswered(
                    on,
                    on.ask(
                            id == null
                                    ? new Request.OpenSession(secret, route.ttlMillis(), client)
                                    : new Request.Attach(id, secret)));
        } else if (answer instanceof Response.SessionOpened opened) {
            id = opened.session();
            attached();
        } else if (answer instanceof Response.Attached) {
            attached();
        } else if (answer instanceof Response.KeptAlive) {
            owner.heard(answer);
        } else if (answer instanceof Response.Refused refused) {
            refused(on, refused);
        } else {
            problem = "";
            on.close();
        }
    }

    private void attached() {
        problem = "";
        isAttached = true;
        owner.attached();
    }

    private void refused(Link on, Response.Refused refused) {
        if (refused.code() == ErrorCode.BUSY) {
            problem = refused.message();
            on.close();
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

    private void heard(Response push) {
        if (push instanceof Response.SessionEnded) {
            abandon();
        } else {
            owner.heard(push);
        }
    }

    /** Sends a request; only while the session is attached. */
    CompletableFuture<Response> ask(Request request) {
        if (link == null) {
            throw new IllegalStateException("no link to the leader");
        }
        return link.ask(request);
    }

    /** Keeps the session alive, and asks what has become of these acquires. */
    void keepAlive(List<Long> waiting) {
        if (link != null && id != null && isAttached) {
            whenAnswered(link, link.ask(new Request.KeepAlive(id, waiting)));
        }
    }

    /** Ends the session if the leader hears that, and otherwise lets it expire. */
    void abandon() {
        SessionId ended = id;
        SessionSecret itsSecret = secret;
        id = null;
        secret = newSecret();
        if (link != null && ended != null && isAttached) {
            CompletableFuture<Response> unused =
                    link.ask(new Request.CloseSession(ended, itsSecret));
        }
        if (link != null) {
            link.close();
        }
        owner.ended();
    }
}
