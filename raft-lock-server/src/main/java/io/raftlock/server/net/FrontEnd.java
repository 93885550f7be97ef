package io.raftlock.server.net;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.session.NodeClock;

import java.util.List;
import java.util.function.LongConsumer;

/** What clients see of the node. The apply thread tells it of events of the log. */
public final class FrontEnd {
    private final ConnectedSessions sessions;
    private final NodeClock clock;
    private final PendingFlushes flushes = new PendingFlushes();
    private final UncollectedAcquires uncollected;
    private final Answers answers;
    private final RequestRouter router;

    /**
     * @param stateLimitBytes heap for the state, beyond which requests that add to it are refused
     */
    FrontEnd(
            NodeFacts facts,
            Administration administration,
            ReplicatedLog log,
            NodeClock clock,
            ConnectedSessions sessions,
            KeepAlives keepAlives,
            long stateLimitBytes) {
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
     * Serves a new connection. To be called on its event loop.
     *
     * @param refusedBusy run for each request that is refused with BUSY, by any thread
     * @param identified run when the caller proves to be a user or to have a session, by any thread
     */
    public ClientConnection open(ClientChannel channel, Runnable refusedBusy, Runnable identified) {
        ClientConnection connection =
                new ClientConnection(router, channel, clock, refusedBusy, identified);
        router.opened(connection);
        return connection;
    }

    /** Tells a client what concerns it. */
    void tell(Notice notice) {
        switch (notice.kind()) {
            case SESSION_STARTED -> {}
            case SESSION_ENDED -> sessionEnded((Notice.SessionEnded) notice);
            case WAITER_GRANTED -> waiterGranted((Notice.WaiterGranted) notice);
            case WAITER_REFUSED -> waiterRefused((Notice.WaiterRefused) notice);
            case HOLD_ENDED -> holdEnded((Notice.HoldEnded) notice);
            case HOLD_RECALLED -> holdRecalled((Notice.HoldRecalled) notice);
        }
    }

    /** Tells the client that its session has ended. */
    void sessionEnded(Notice.SessionEnded ended) {
        sessions.push(
                ended.session(),
                new Response.SessionEnded(ended.session(), ended.reason()),
                flushes);
        sessions.ended(ended.session(), ended.reason());
        router.locks().times().sessionEnded(ended.session());
    }

    /** Tells the client that an acquire of its session no longer waits. */
    private void waiterGranted(Notice.WaiterGranted granted) {
        waitEnded(granted.session(), granted.number(), router.locks().granted(granted));
    }

    private void waiterRefused(Notice.WaiterRefused refused) {
        waitEnded(refused.session(), refused.number(), router.locks().refused(refused));
    }

    /** An HTTP caller may wait at another node than the one that its session used last. */
    private void waitEnded(SessionId session, long number, Response push) {
        List<ClientConnection> gateways = uncollected.gatewaysOf(session, number);
        if (gateways.isEmpty()) {
            sessions.push(session, push, flushes);
        }
        gateways.forEach(gateway -> answers.add(gateway, ResponseFrame.PUSH, push));
    }

    /** Tells the client that a hold of its session has ended. */
    private void holdEnded(Notice.HoldEnded ended) {
        sessions.push(
                ended.session(),
                new Response.HoldEnded(ended.number(), ended.token(), ended.reason()),
                flushes);
    }

    /** Tells the client that a hold of its session is wanted back. */
    private void holdRecalled(Notice.HoldRecalled recalled) {
        sessions.recall(
                recalled.session(),
                answers.recall(recalled.recall(), recalled.reason()),
                flushes::add);
    }

    /**
     * Has the time from the arrival of each acquire to its grant reported. To be called before the
     * log starts.
     */
    public void measureAcquires(LongConsumer nanos) {
        router.locks().times().reportTo(nanos);
    }

    /** Has reported for how long each list reads the state. */
    public void measureLists(LongConsumer nanos) {
        router.inspections().reportTo(nanos);
    }

    /** Sets what answers requests for the history. To be called before clients are served. */
    public void serveHistory(HistorySource history) {
        router.inspections().serveHistory(history);
        router.keys().reportTo(history::failedUnlogged);
    }

    /** Writes what was added since the last call. */
    void flush() {
        router.locks().stateChanged();
        flushes.flushAll();
    }

    /** This node leads, and has applied all entries of earlier terms but none of this one. */
    void leaderStarted(long term) {
        uncollected.lead(term);
    }

    /**
     * Cancels the acquires of HTTP callers that have gone. For each turn of the tick thread.
     *
     * @return whether more are due
     */
    boolean tick() {
        uncollected.expire(router.locks()::cancelled);
        return uncollected.isAnyDue();
    }

    /** A node leads, this one or another: tells clients that wait for a leader. */
    void leaderHeard() {
        router.leaderHeard();
    }

    /** This node no longer leads: its clients have to find the new leader. */
    void leaderStopped() {
        // In this order: a client that attaches in between finds its session forgotten, or is
        // detached.
        sessions.clear();
        uncollected.follow();
        router.leaderLost();
        router.locks().times().clear();
    }
}
