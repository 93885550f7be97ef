package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.RequestFrame;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.ResponseFrame;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Recall;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Compares what a node says on one connection with what the log has done. */
final class ConnectionChecks {
    /** What the answer to a keep-alive has to tell, unless it is over by then. */
    private record News(SessionId session, List<Long> granted, Set<Recall> recalls) {}

    private final History history;
    private final SimNode node;
    private final int recallsPerKeepAlive;
    private final Map<Long, News> keepAlives = new HashMap<>();
    private SessionId attached;
    private long attachedInTerm;

    ConnectionChecks(World world, SimNode node) {
        history = world.history;
        this.node = node;
        recallsPerKeepAlive = world.limits.recallsPerKeepAlive();
    }

    /** A frame has reached the node's machine; whether the process runs is another matter. */
    void arrived(RequestFrame frame) {
        if (frame.request() instanceof Request.StandBy) {
            attached = null;
        } else if (frame.request() instanceof Request.Release release) {
            history.releaseArrived(release);
        }
        if (attached != null && node.leadsIn(attachedInTerm)) {
            node.lifetimes.arrived(attached);
        }
        if (frame.request() instanceof Request.KeepAlive keepAlive) {
            SessionId session = keepAlive.session();
            List<Long> granted =
                    keepAlive.pending().stream()
                            .filter(number -> history.holds(session, number))
                            .toList();
            keepAlives.put(
                    frame.callId(),
                    new News(session, granted, history.recalls(session).of(session)));
        }
    }

    void written(ResponseFrame frame) {
        Response response = frame.response();
        News due = keepAlives.remove(frame.callId());
        if (response instanceof Response.SessionOpened opened) {
            attach(opened.session());
        } else if (response instanceof Response.Attached again) {
            attach(again.session());
            node.attached(again.session());
        } else if (response instanceof Response.Route && !frame.isPush()) {
            // A spare renews no session.
            attached = null;
        } else if (response instanceof Response.KeptAlive answer) {
            checkNothingIsMissed(due, answer);
        } else if (due != null
                && response instanceof Response.Refused refused
                && refused.code() == ErrorCode.SESSION_EXPIRED) {
            require(
                    history.isEnded(due.session) || history.isMarked(due.session),
                    "%s is said to have ended",
                    due.session);
        }
    }

    private void attach(SessionId session) {
        attached = session;
        attachedInTerm = node.leadership().term();
        node.lifetimes.arrived(session);
    }

    /** Nobody waits because a push was lost: the next keep-alive has the grant or the recall. */
    private void checkNothingIsMissed(News due, Response.KeptAlive answer) {
        for (long number : due.granted) {
            require(
                    answer.grants().stream().anyMatch(grant -> grant.number() == number)
                            || !history.holds(due.session, number),
                    "a keep-alive does not tell of the grant of %d",
                    number);
        }
        if (node.read(state -> state.recalls(due.session, 0, Integer.MAX_VALUE)).size()
                > recallsPerKeepAlive) {
            // They take turns. Load.LOST_RECALLS checks that nobody waits for that.
            return;
        }
        for (Recall recall : due.recalls) {
            require(
                    answer.recalled().stream().anyMatch(told -> told.number() == recall.number())
                            || answer.gone().contains(recall.number())
                            || !history.holds(due.session, recall.number()),
                    "a keep-alive does not repeat %s",
                    recall);
        }
    }
}
