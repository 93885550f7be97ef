package io.raftlock.connection;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/**
 * Opens the protocol on a connection, and withholds the credentials until the node's cluster has
 * been accepted. Confined to the connection's thread.
 */
public final class Handshake {
    /** The first request on each connection. */
    public static final Request.Hello HELLO =
            new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION);

    private final @Nullable Login login;
    private final Owner owner;
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;

    /** Set once the node is identified, until {@link #proceed}. */
    private Response.@Nullable Welcome pendingWelcome;

    /** The connection on which the handshake runs. */
    public interface Owner {
        void send(Request request, Consumer<Response> handler);

        /** Must lead to a call of {@link #proceed}, or to closing the connection. */
        void identified(IdentifiedNode node);

        /**
         * Receives a {@link Response.Welcome} or a refusal. Only an accepted node can deny access.
         */
        void finished(Response greeting);

        void failed(String reason);
    }

    public Handshake(@Nullable Login login, Owner owner) {
        this.login = login;
        this.owner = owner;
    }

    /** Called when the socket has connected. */
    public void connected() {
        owner.send(HELLO, this::onGreeting);
    }

    /** Called with the identity that precedes the node's greeting. */
    public void pushed(ClusterIdentity identity) {
        cluster = identity;
    }

    private void onGreeting(Response greeting) {
        if (greeting instanceof Response.Welcome welcome) {
            pendingWelcome = welcome;
            owner.identified(new IdentifiedNode(welcome.nodeId(), cluster));
        } else if (greeting instanceof Response.Refused refused
                && refused.code() == ErrorCode.DENIED) {
            owner.failed(FailureText.of(greeting));
        } else {
            owner.finished(greeting);
        }
    }

    /** Accepts the identified node, and presents the credentials. Further calls do nothing. */
    public void proceed() {
        Response.Welcome welcome = pendingWelcome;
        if (welcome == null) {
            return;
        }
        pendingWelcome = null;
        if (login == null) {
            owner.finished(welcome);
        } else {
            owner.send(new Request.Authenticate(login), owner::finished);
        }
    }
}
