package io.raftlock.server.memory;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.ProtocolLimits;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.net.InMemoryConnection;
import io.raftlock.server.net.LockService;
import io.raftlock.server.session.NodeClock;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Warms up the leader's code by serving one client through a simulated failover, with a separate
 * state machine and no sockets. A follower runs none of the leader's code, and the JVM would take
 * as long to link that code after a real election as the election itself takes. Owned by the
 * calling thread.
 */
public final class LeaderWarmUp {
    private static final String ADDRESS = "warm-up:1";
    private static final LockName LOCK = new LockName("warm-up");
    private static final SessionSecret SECRET = new SessionSecret(1, 1);
    private static final long TTL_MILLIS = 10_000;
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_STEPS = 10;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final InMemoryConnection connection;
    private final MemoryLog log;
    private final LockService service;
    private long nowNanos;
    private long callId;

    private LeaderWarmUp(InMemoryConnection connection) {
        this.connection = connection;
        NodeClock clock = new NodeClock(() -> nowNanos);
        log = new MemoryLog(tasks::add, clock::nanos, ADDRESS);
        MemoryFacts facts = new MemoryFacts(ADDRESS, log);
        service = new LockService(facts, facts, log, clock, tasks::add, Long.MAX_VALUE);
        log.start(service, clock::clusterMillis);
    }

    /**
     * Runs the warm-up, and leaves no thread behind.
     *
     * @throws Exception if a request does not get the expected response
     */
    public static void run() throws Exception {
        try (InMemoryConnection connection = new InMemoryConnection()) {
            LeaderWarmUp warmUp = new LeaderWarmUp(connection);
            connection.open(warmUp.service.frontEnd());
            warmUp.simulateFailover();
        }
    }

    private void simulateFailover() {
        call(
                new Request.Hello(ProtocolLimits.NEWEST_VERSION, ProtocolLimits.NEWEST_VERSION),
                Response.Welcome.class);
        log.lead();
        Request open = new Request.OpenSession(SECRET, TTL_MILLIS, new ClientMetadata("", "", 0));
        SessionId session = call(open, Response.SessionOpened.class).session();
        long token = call(acquire(session, 1), Response.Granted.class).grant().token();

        log.follow();
        call(new Request.Attach(session, SECRET), Response.NotLeader.class);
        log.lead();
        call(new Request.Attach(session, SECRET), Response.Attached.class);
        call(acquire(session, 2), Response.Queued.class);
        call(new Request.KeepAlive(session, List.of(2L)), Response.KeptAlive.class);
        call(new Request.Release(session, 3, 2, LOCK, 1, token), Response.Released.class);
        call(new Request.CloseSession(session, SECRET), Response.SessionClosed.class);
    }

    private static Request acquire(SessionId session, long number) {
        return new Request.Acquire(
                session, number, number - 1, true, new LockRequest(LOCK, number, 0, ""));
    }

    private <T extends Response> T call(Request request, Class<T> responseType) {
        step();
        connection.send(new RequestFrame(ProtocolLimits.DEFAULT_GROUP, ++callId, request, 0, 0));
        for (int i = 0; i < MAX_STEPS; i++) {
            step();
            for (ResponseFrame frame = connection.poll();
                    frame != null;
                    frame = connection.poll()) {
                if (frame.callId() == callId) {
                    return responseType.cast(frame.response());
                }
            }
        }
        throw new IllegalStateException("no answer to " + request.kind());
    }

    private void step() {
        nowNanos += STEP_NANOS;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        // Run the service's work that is due, and ignore the returned delay until more is due.
        long _ = service.turn(nowNanos);
    }
}
