package io.raftlock.connection;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.ClusterIdentity;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Opens the protocol on a connection, and withholds the credentials until the node's cluster has
 * been accepted. Confined to the connection's thread.
 *
 * <p>Before version 5, only {@link Request.Hello} can carry credentials. For such a node, they go
 * over a second connection, whose cluster must be the same.
 */
public final class Handshake {
    private final Request.Hello hello;
    private final Owner owner;
    private ClusterIdentity cluster = ClusterIdentity.UNKNOWN;

    /** Set once the node is identified, until {@link #proceed}. */
    private Response.@Nullable Welcome pendingWelcome;

    /** The cluster id that was accepted on the first connection, if this is the second. */
    private @Nullable String acceptedId;

    /** The connection on which the handshake runs. */
    public interface Owner {
        void send(Request request, Consumer<Response> handler);

        /** Replaces the socket with a new one to the same address. */
        void reconnect();

        /** Must lead to a call of {@link #proceed}, or to closing the connection. */
        void identified(IdentifiedNode node);

        /**
         * Receives a {@link Response.Welcome} or a refusal. Only an accepted node can deny access.
         */
        void finished(Response greeting);

        void failed(String reason);
    }

    public Handshake(Request.Hello hello, Owner owner) {
        this(hello, owner, null);
    }

    /**
     * Creates a handshake.
     *
     * @param acceptedId if not null, the handshake begins with the second connection
     */
    public Handshake(Request.Hello hello, Owner owner, @Nullable String acceptedId) {
        this.hello = hello;
        this.owner = owner;
        this.acceptedId = acceptedId;
    }

    /** Called each time that a socket has connected. */
    public void connected() {
        cluster = ClusterIdentity.UNKNOWN;
        owner.send(
                acceptedId == null
                        ? new Request.Hello(hello.minVersion(), hello.maxVersion())
                        : hello,
                this::onGreeting);
    }

    /** Called with the identity that precedes the node's greeting. */
    public void pushed(ClusterIdentity identity) {
        cluster = identity;
    }

    private void onGreeting(Response greeting) {
        if (!(greeting instanceof Response.Welcome welcome)) {
            onRefusal(greeting);
        } else if (supports(welcome, Request.Kind.DESCRIBE_CLUSTER)
                && !supports(welcome, Request.Kind.AUTHENTICATE)) {
            owner.send(
                    new Request.DescribeCluster(),
                    response -> {
                        if (response instanceof Response.ClusterView view) {
                            cluster = identityOf(welcome.nodeId(), view);
                        }
                        onIdentity(welcome);
                    });
        } else {
            onIdentity(welcome);
        }
    }

    private void onRefusal(Response refusal) {
        boolean isAccepted =
                acceptedId != null && (cluster.id().isEmpty() || cluster.id().equals(acceptedId));
        if (!isAccepted
                && refusal instanceof Response.Refused refused
                && refused.code() == ErrorCode.DENIED) {
            owner.failed(FailureText.of(refusal));
        } else {
            owner.finished(refusal);
        }
    }

    private void onIdentity(Response.Welcome welcome) {
        if (acceptedId == null) {
            pendingWelcome = welcome;
            owner.identified(new IdentifiedNode(welcome.nodeId(), cluster));
        } else if (cluster.isMember() && cluster.id().equals(acceptedId)) {
            owner.finished(welcome);
        } else {
            owner.failed("leads to nodes of different clusters");
        }
    }

    /** Accepts the identified node, and presents the credentials. Further calls do nothing. */
    public void proceed() {
        Response.Welcome welcome = pendingWelcome;
        if (welcome == null) {
            return;
        }
        pendingWelcome = null;
        Login login = hello.login();
        if (login == null) {
            owner.finished(welcome);
        } else if (supports(welcome, Request.Kind.AUTHENTICATE)) {
            owner.send(new Request.Authenticate(login), owner::finished);
        } else {
            acceptedId = cluster.id();
            owner.reconnect();
        }
    }

    private static boolean supports(Response.Welcome welcome, Request.Kind kind) {
        return welcome.version() >= kind.version();
    }

    private static ClusterIdentity identityOf(String nodeId, Response.ClusterView view) {
        String address =
                view.members().stream()
                        .filter(each -> each.member().addresses().id().equals(nodeId))
                        .map(each -> each.member().addresses().client())
                        .findFirst()
                        .orElse("");
        // A cluster that predates ids has members, but may not have agreed on an id yet.
        boolean isMember = !view.clusterId().isEmpty() || !view.members().isEmpty();
        return new ClusterIdentity(
                "",
                view.clusterId(),
                isMember,
                address,
                Collections.nCopies(view.members().size(), ""),
                List.of());
    }
}
