package io.raftlock.harness.cluster;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A session that sends only what its caller tells it to: nobody renews it otherwise. All its locks
 * have the same owner. Not for use by several threads at once, except {@link #keepAlive}.
 */
public final class PlainSession {
    private static final int OWNER = 1;

    private final NodeConnection connection;
    private final SessionSecret secret;
    private final SessionId id;
    private long lastNumber;

    private PlainSession(NodeConnection connection, SessionSecret secret, SessionId id) {
        this.connection = connection;
        this.secret = secret;
        this.id = id;
    }

    /**
     * Opens a session; fails unless the node leads. The connection is then attached to this session
     * alone, and no longer to one opened before.
     *
     * @param name of the client, as the nodes show it
     */
    public static CompletableFuture<PlainSession> open(
            NodeConnection connection, Duration ttl, String name) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        SessionSecret secret = new SessionSecret(random.nextLong(), random.nextLong());
        ClientMetadata client = new ClientMetadata(name, "test", 1);
        return connection
                .ask(
                        new Request.OpenSession(secret, ttl.toMillis(), client),
                        Response.SessionOpened.class)
                .thenApply(opened -> new PlainSession(connection, secret, opened.session()));
    }

    public NodeConnection connection() {
        return connection;
    }

    /** Attaches the connection to this session, and detaches it from any other. */
    public CompletableFuture<Response> attach() {
        return connection.ask(new Request.Attach(id, secret));
    }

    /** Renews the session. */
    public CompletableFuture<Response.KeptAlive> keepAlive() {
        return connection.ask(new Request.KeepAlive(id, List.of()), Response.KeptAlive.class);
    }

    /** Acquires the lock or joins its queue; acknowledges all answers before. */
    public CompletableFuture<Response> acquire(LockName name) {
        long answered = lastNumber;
        lastNumber++;
        return connection.ask(
                new Request.Acquire(
                        id, lastNumber, answered, true, new LockRequest(name, OWNER, 0, "")));
    }

    public CompletableFuture<Response> release(LockName name, long token) {
        long answered = lastNumber;
        lastNumber++;
        return connection.ask(new Request.Release(id, lastNumber, answered, name, OWNER, token));
    }

    /** Cancels the acquire that was the last request. */
    public CompletableFuture<Response> cancel() {
        long acquire = lastNumber;
        lastNumber++;
        return connection.ask(new Request.CancelAcquire(id, lastNumber, acquire, acquire));
    }

    /** Ends the session. */
    public CompletableFuture<Response.SessionClosed> close() {
        return connection.ask(new Request.CloseSession(id, secret), Response.SessionClosed.class);
    }
}
