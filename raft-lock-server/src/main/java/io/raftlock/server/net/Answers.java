package io.raftlock.server.net;

import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Ending;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Recall;
import io.raftlock.server.lock.SpareTokens;
import io.raftlock.server.lock.User;
import io.raftlock.server.log.ReplicatedLog;
import io.raftlock.server.log.Verdict;
import io.raftlock.server.session.NodeClock;
import io.raftlock.server.wire.HttpNumbers;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Builds and sends the responses to clients. For use by any thread, except where noted. */
final class Answers {
    static final Response.Refused RIGHT_REVOKED =
            new Response.Refused(
                    ErrorCode.DENIED,
                    "the user lost the right to acquire the lock while waiting for it: ask an administrator to grant it again");

    private final NodeFacts facts;
    private final ReplicatedLog log;
    private final NodeClock clock;
    private final PendingFlushes flushes;
    private final UncollectedAcquires uncollectedAcquires;

    Answers(
            NodeFacts facts,
            ReplicatedLog log,
            NodeClock clock,
            PendingFlushes flushes,
            UncollectedAcquires uncollectedAcquires) {
        this.uncollectedAcquires = uncollectedAcquires;
        this.facts = facts;
        this.log = log;
        this.clock = clock;
        this.flushes = flushes;
    }

    NodeClock clock() {
        return clock;
    }

    UncollectedAcquires uncollectedAcquires() {
        return uncollectedAcquires;
    }

    /**
     * Sends the result of a proposed command. If the command was applied, the response waits for
     * the next flush; otherwise it is sent immediately.
     *
     * @param number the request number, or 0 if the request has none
     */
    void answer(ClientConnection connection, long callId, long number, Verdict verdict) {
        switch (verdict) {
            case Verdict.Done done -> add(connection, callId, response(number, done.outcome()));
            case Verdict.NotLeader _ -> connection.send(callId, notLeader());
            case Verdict.Busy _ -> connection.send(callId, refused(ErrorCode.BUSY));
            case Verdict.Unknown unknown ->
                    connection.send(callId, new Response.Unknown(unknown.why()));
        }
    }

    /** Queues a response for the next flush. Must be called on the apply thread. */
    void add(ClientConnection connection, long callId, Response response) {
        connection.add(new ResponseFrame(callId, response));
        flushes.add(connection);
    }

    /** Builds a response from the state, and includes the member list if the client needs it. */
    ResponseFrame fromState(RequestFrame request, Function<LockStateMachine, Response> response) {
        return log.read(
                state ->
                        new ResponseFrame(
                                request.callId(),
                                response.apply(state),
                                NewMembers.of(state.membership(), request.knownMembers())));
    }

    /**
     * Responds to a confirmed keep-alive. The response includes the grants, ended acquires and
     * recalls that the client may have missed.
     */
    void keptAlive(ClientConnection connection, RequestFrame frame, Request.KeepAlive request) {
        connection.send(fromState(frame, state -> keptAlive(connection, state, request)));
    }

    private Response keptAlive(
            ClientConnection connection, LockStateMachine state, Request.KeepAlive request) {
        if (tellIfEnding(connection, state, request.session())) {
            return refused(Ending.REFUSAL);
        }

        List<Response.Grant> grants = new ArrayList<>();
        List<Long> endedAcquireNumbers = new ArrayList<>();
        for (long number : request.pending()) {
            ClaimState claim =
                    uncollectedAcquires.recordPoll(connection, state, request.session(), number);
            if (claim instanceof ClaimState.Holding holding) {
                grants.add(
                        new Response.Grant(
                                number, holding.hold().token(), holding.hold().deadlineMillis()));
            } else if (claim instanceof ClaimState.Gone) {
                endedAcquireNumbers.add(number);
            } else if (state.tickets().isDenied(request.session(), number)) {
                connection.add(
                        new ResponseFrame(
                                ResponseFrame.PUSH,
                                new Response.WaitRefused(number, RIGHT_REVOKED)));
            }
        }
        long clockMillis = clock.clusterMillis();
        List<Response.Recall> recallResponses = new ArrayList<>();
        for (Recall recall : recalls(state, request, clockMillis)) {
            if (recall.isEnforced()) {
                endedAcquireNumbers.add(recall.number());
            } else {
                recallResponses.add(recall(recall, ""));
            }
        }
        return new Response.KeptAlive(clockMillis, grants, endedAcquireNumbers, recallResponses);
    }

    /**
     * If an operator is ending the session, queues that news ahead of the connection's next
     * response, so that no client renews its lease without having heard. Returns whether it is.
     */
    static boolean tellIfEnding(
            ClientConnection connection, LockStateMachine state, SessionId session) {
        boolean isEnding = state.isEnding(session);
        if (isEnding) {
            connection.add(new ResponseFrame(ResponseFrame.PUSH, endedByOperator(session)));
        }
        return isEnding;
    }

    /** To its client, an ending session has ended. Only the cluster keeps its holds for a while. */
    static Response endedByOperator(SessionId session) {
        return new Response.SessionEnded(session, EndReason.SESSION_CLOSED);
    }

    /**
     * Returns the recalls (requests to give up a hold) for a keep-alive response: one page of the
     * session's recalls, plus those for any holds that an HTTP caller listed in the keep-alive.
     */
    private Set<Recall> recalls(
            LockStateMachine state, Request.KeepAlive request, long clockMillis) {
        Set<Recall> recalls =
                new LinkedHashSet<>(
                        state.recalls(
                                request.session(),
                                clockMillis,
                                facts.limits().recallsPerKeepAlive()));
        if (!recalls.isEmpty()
                && request.pending().size() <= HttpNumbers.MAX_HOLDS_PER_KEEP_ALIVE) {
            request.pending().stream()
                    .filter(number -> number >= HttpNumbers.LOWEST)
                    .forEach(
                            number ->
                                    state.requests()
                                            .recall(request.session(), number)
                                            .ifPresent(recalls::add));
        }
        return recalls;
    }

    /**
     * Pushes a session's recalls to its new connection if they do not all fit in one keep-alive
     * response, or if a deadline relies on the client hearing of one before any other response.
     */
    void repeatRecalls(ClientConnection connection, SessionId session) {
        List<Recall> pendingRecalls =
                log.read(state -> state.recalls(session, 0, Integer.MAX_VALUE)).stream()
                        .filter(recall -> !recall.isEnforced())
                        .toList();
        int pageSize = facts.limits().recallsPerKeepAlive();
        if (pendingRecalls.size() <= pageSize
                && pendingRecalls.stream().noneMatch(Recall::isImmediate)) {
            return;
        }
        for (int pageStart = 0; pageStart < pendingRecalls.size(); pageStart += pageSize) {
            for (Recall recall :
                    pendingRecalls.subList(
                            pageStart, Math.min(pendingRecalls.size(), pageStart + pageSize))) {
                connection.add(new ResponseFrame(ResponseFrame.PUSH, recall(recall, "")));
            }
            connection.flushNow();
        }
    }

    Response.Recall recall(Recall recall, String reason) {
        long remainingMillis =
                recall.isImmediate()
                        ? Response.Recall.AT_ONCE
                        : Math.max(
                                Response.Recall.AT_ONCE,
                                recall.graceEndMillis() - clock.clusterMillis());
        return new Response.Recall(
                recall.number(), recall.token(), recall.isForced() ? remainingMillis : 0, reason);
    }

    static Response.User user(User user) {
        return new Response.User(user.name(), !user.secretHash().isEmpty(), user.rights());
    }

    /** Converts the outcome of the request with the given number to a response. */
    private Response response(long number, Outcome outcome) {
        return switch (outcome) {
            case Outcome.SessionOpened opened ->
                    new Response.SessionOpened(opened.session(), opened.ttlMillis());
            case Outcome.SessionClosed _ -> new Response.SessionClosed();
            case Outcome.Granted granted ->
                    granted(number, granted.token(), granted.deadlineMillis(), SpareTokens.NONE);
            case Outcome.Queued queued -> new Response.Queued(queued.position());
            case Outcome.Cancelled _ -> new Response.Cancelled();
            case Outcome.Released _ -> new Response.Released();
            case Outcome.Refused refused -> refused(refused);
            case Outcome.Counted counted -> new Response.Counted(counted.remaining());
            case Outcome.Transacted transacted -> new Response.Transacted(transacted.result());
            case Outcome.Done _ -> new Response.Done();
            case Outcome.Overtaken _ ->
                    throw new IllegalStateException(
                            "not an outcome of a client's command: " + outcome);
        };
    }

    Response granted(long number, long token, long deadlineMillis, SpareTokens spareTokens) {
        return new Response.Granted(
                new Response.Grant(
                        number, token, deadlineMillis, spareTokens.first(), spareTokens.count()),
                clock.clusterMillis());
    }

    Response notLeader() {
        return new Response.NotLeader(leaderAddress());
    }

    /** Returns the client address of the leader if it is another node; empty if unknown. */
    String leaderAddress() {
        return facts.addressOfOther(log.leadership().leaderId());
    }

    Response sessionExpired(SessionId session) {
        return log.read(state -> state.isFromBeforeRestore(session))
                ? new Response.Refused(ErrorCode.SESSION_EXPIRED, RefusalText.ENDED_BY_RESTORE)
                : refused(ErrorCode.SESSION_EXPIRED);
    }

    static Response.Refused refused(Outcome.Refused refused) {
        return refused.detail().isEmpty()
                ? refused(refused.code())
                : new Response.Refused(refused.code(), refused.detail());
    }

    static Response.Refused refused(ErrorCode code) {
        return new Response.Refused(code, RefusalText.of(code));
    }
}
