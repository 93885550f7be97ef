package io.raftlock.server.net;

import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.AgeScan;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.relay.RelayHost;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.wire.BufferBudget;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** The client-facing part of a node. Receives log events on the apply thread. */
public final class FrontEnd {
    /** Why a {@linkplain NodeFacts#isClosed closed} node refuses everybody at first. */
    public static final String NO_USERS =
            "the cluster serves only its users, and has none yet: add the first with \"raft-lock users add NAME --admin\"";

    private final ConnectedSessions sessions;
    private final NodeClock clock;
    private final PendingFlushes flushes = new PendingFlushes();

    /** The HTTP acquires that are still waiting, or whose grant no caller has fetched yet. */
    private final UncollectedAcquires uncollected;

    private final NodeFacts facts;
    private final Answers answers;
    private final RequestRouter router;
    private volatile @Nullable Relays relays;

    /**
     * Creates a front end.
     *
     * @param stateLimitBytes the heap size of the state at which requests that would grow it are
     *     refused
     */
    FrontEnd(
            NodeFacts facts,
            Administration administration,
            ReplicatedLog log,
            NodeClock clock,
            ConnectedSessions sessions,
            KeepAlives keepAlives,
            long stateLimitBytes) {
        this.facts = facts;
        this.sessions = sessions;
        this.clock = clock;
        uncollected = new UncollectedAcquires(log, clock::leaderNanos);
        answers = new Answers(facts, log, clock, flushes, uncollected);
        router =
                new RequestRouter(
                        facts,
                        administration,
                        log,
                        clock,
                        sessions,
                        keepAlives,
                        answers,
                        new MemoryGuard(log, stateLimitBytes));
    }

    /**
     * Serves a new connection. Must be called on its event loop.
     *
     * @param onBusyRefusal called, on any thread, for each request refused with BUSY
     * @param onIdentified called, on any thread, when the caller authenticates as a user or
     *     attaches to a session
     */
    public ClientConnection open(
            ClientChannel channel, Runnable onBusyRefusal, Runnable onIdentified) {
        ClientConnection connection =
                new ClientConnection(router, channel, clock, onBusyRefusal, onIdentified);
        router.opened(connection);
        return connection;
    }

    /**
     * Lets this node relay its clients to the leader, and serve those of other nodes. Must be
     * called before the log starts and clients are served.
     *
     * @param maxStreams how many clients each other member may relay to this node
     */
    public RelayHost enableRelays(int maxStreams, BufferBudget budget) {
        // The node with the socket counts the refusals.
        relays =
                new Relays(
                        router.routes(),
                        budget,
                        maxStreams,
                        (channel, onIdentified) -> open(channel, () -> {}, onIdentified));
        return relays;
    }

    /**
     * Asks another member one question on a caller's behalf, over the relay link. The result
     * completes on any thread, at worst with {@link Response.Unknown}.
     *
     * @param member the member's client address
     */
    public CompletableFuture<Response> askMember(
            String member,
            String address,
            String certificateName,
            @Nullable Login login,
            Request request) {
        return router.routes()
                .ask(
                        member,
                        Caller.of(address, certificateName, login, router.isClosed()),
                        request);
    }

    public String ownAddress() {
        return facts.ownAddress();
    }

    /** Whether these credentials identify a user that this node knows. */
    public boolean knowsCaller(String certificateName, @Nullable Login login) {
        return router.isAuthenticated(Caller.of("", certificateName, login, router.isClosed()));
    }

    private void announceTerm(long term) {
        if (relays != null) {
            relays.lead(term);
        }
    }

    /** Pushes a state machine event, such as a grant to a waiter, to the affected client. */
    void deliver(Notice notice) {
        switch (notice) {
            case Notice.SessionStarted _ -> {}
            case Notice.SessionEnding(SessionId session) -> {
                push(session, Answers.endedByOperator(session));
                router.locks().times().sessionEnded(session);
            }
            case Notice.SessionEnded ended -> sessionEnded(ended);
            case Notice.WaiterGranted granted ->
                    waitEnded(granted.session(), granted.number(), router.locks().granted(granted));
            case Notice.WaiterRefused refused ->
                    waitEnded(refused.session(), refused.number(), router.locks().refused(refused));
            case Notice.HoldEnded ended ->
                    push(
                            ended.session(),
                            new Response.HoldEnded(ended.number(), ended.token(), ended.reason()));
            case Notice.HoldRecalled recalled ->
                    push(recalled.session(), answers.recall(recalled.recall(), recalled.reason()));
        }
    }

    void sessionEnded(Notice.SessionEnded ended) {
        push(ended.session(), new Response.SessionEnded(ended.session(), ended.reason()));
        sessions.ended(ended.session(), ended.reason());
        router.locks().times().sessionEnded(ended.session());
    }

    /**
     * Pushes the result of a wait. For an HTTP acquire, the result goes to every gateway at which a
     * caller is waiting, because the session may since have used a different gateway.
     */
    private void waitEnded(SessionId session, long number, Response push) {
        List<ClientConnection> gateways = uncollected.gatewaysOf(session, number);
        if (gateways.isEmpty()) {
            push(session, push);
        }
        gateways.forEach(gateway -> answers.add(gateway, ResponseFrame.PUSH, push));
    }

    /** Queues a push for the session's connection, if it has one. */
    private void push(SessionId session, Response response) {
        ClientConnection connection = sessions.connectionOf(session);
        if (connection != null) {
            answers.add(connection, ResponseFrame.PUSH, response);
        }
    }

    /**
     * Sets the observer of the time from each acquire's arrival to its grant. Must be called before
     * the log starts.
     */
    public void measureAcquires(LongConsumer nanosObserver) {
        router.locks().times().setLatencyObserver(nanosObserver);
    }

    /** Sets the observer of the time that each listing spends reading the state. */
    public void measureLists(LongConsumer nanosObserver) {
        router.inspections().setListReadObserver(nanosObserver);
    }

    /** Returns a scan for the oldest hold and wait as of now. For use by any thread. */
    public AgeScan newAgeScan(List<String> ignoredPrefixes) {
        long clockMillis = clock.clusterMillis();
        AcquireTimes times = router.locks().times();
        return new AgeScan(
                ignoredPrefixes, clockMillis, wait -> times.waitingSinceMillis(wait, clockMillis));
    }

    /** Sets the handler for history requests. Must be called before clients are served. */
    public void serveHistory(HistorySource history) {
        router.inspections().setHistorySource(history);
        router.keys().setFailedTryObserver(history::failedUnlogged);
    }

    /**
     * Notifies {@link LockRequests} that the state has changed, and writes the frames queued since
     * the last call.
     */
    void flush() {
        router.locks().stateChanged();
        flushes.flushAll();
    }

    /**
     * Called when this node, as the new leader, has applied all entries of earlier terms but none
     * of its own.
     */
    void leaderStarted(long term) {
        uncollected.leaderStarted(term);
        router.locks().earlyGrants().leaderStarted();
        announceTerm(term);
    }

    /**
     * Cancels the acquires that HTTP callers have abandoned. Called periodically on the tick
     * thread.
     *
     * @return whether more cancellations are due
     */
    boolean tick() {
        uncollected.cancelOverdue(router.locks()::cancelled);
        return uncollected.isAnyDue();
    }

    /** Announces the leader, which may be this node, to the clients that are waiting for one. */
    void leaderHeard() {
        router.leaderHeard();
    }

    /** Redirects the clients after this node has stepped down. */
    void leaderStopped() {
        // Order matters: a client that attaches concurrently either finds its session cleared or is
        // detached afterwards.
        sessions.clear();
        uncollected.leaderStopped();
        announceTerm(0);
        router.leaderLost();
        router.locks().times().clear();
    }
}
