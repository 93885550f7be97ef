package io.raftlock.server.session;

import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Command;
import io.raftlock.server.log.Verdict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Tracks the sessions that have, or may have, a TTL checkpoint in the log. A checkpoint records how
 * long the leader has not heard from a session, and a TTL reset clears the checkpoint. The next
 * leader gives a checkpointed session only its remaining TTL. The session's keep-alives are
 * therefore acknowledged only after a TTL reset has committed; otherwise, if this leader crashed
 * before the commit, the next leader could expire a session that its client still relies on.
 *
 * <p>Owned by the tick thread.
 */
final class TtlCheckpoints {
    /** Bounds how many checkpoints, and how many resets, are in flight at once. */
    static final int MAX_IN_FLIGHT = 512;

    private final Proposals proposals;
    private final BiConsumer<SessionId, KeepAliveReply> responder;
    private final Set<SessionId> checkpointedSessions = new HashSet<>();

    /** Sessions for which a checkpoint or an expiry may still be in flight. */
    private final Set<SessionId> uncertainSessions = new HashSet<>();

    /** Keep-alives that wait for the reset of their session's TTL. */
    private final Map<SessionId, List<KeepAliveReply>> awaitingReset = new HashMap<>();

    private final Set<SessionId> resetsToPropose = new LinkedHashSet<>();
    private int checkpointsInFlight;
    private int resetsInFlight;

    /**
     * Creates an empty tracker.
     *
     * @param responder responds to a keep-alive after the reset
     */
    TtlCheckpoints(Proposals proposals, BiConsumer<SessionId, KeepAliveReply> responder) {
        this.proposals = proposals;
        this.responder = responder;
    }

    /** Records that the log already has a checkpoint for the session. */
    void addExisting(SessionId session) {
        checkpointedSessions.add(session);
    }

    /** Records that a checkpoint or an expiry of the session may still commit. */
    void addUncertain(SessionId session) {
        uncertainSessions.add(session);
    }

    /** Whether the session has a checkpoint, either committed or proposed. */
    boolean contains(SessionId session) {
        return checkpointedSessions.contains(session);
    }

    /**
     * Returns whether a TTL reset must commit before the session's keep-alives are acknowledged.
     */
    boolean needsReset(SessionId session) {
        return checkpointedSessions.contains(session) || uncertainSessions.contains(session);
    }

    /** Whether another checkpoint can be proposed without exceeding {@link #MAX_IN_FLIGHT}. */
    boolean hasRoom() {
        return checkpointsInFlight < MAX_IN_FLIGHT;
    }

    /** Proposes a checkpoint of a session that has none. */
    void propose(Command.CheckpointTtl checkpoint) {
        checkpointedSessions.add(checkpoint.session());
        checkpointsInFlight++;
        proposals.propose(
                checkpoint, verdict -> onCheckpointVerdict(checkpoint.session(), verdict));
    }

    private void onCheckpointVerdict(SessionId session, Verdict verdict) {
        checkpointsInFlight--;
        if (verdict.isWithoutEffect() && !awaitingReset.containsKey(session)) {
            checkpointedSessions.remove(session);
        }
    }

    /** Proposes a reset of the session's TTL, after which the keep-alive is answered. */
    void answerAfterReset(SessionId session, KeepAliveReply reply) {
        List<KeepAliveReply> replies = awaitingReset.get(session);
        if (replies == null) {
            replies = new ArrayList<>();
            awaitingReset.put(session, replies);
            resetsToPropose.add(session);
        }
        replies.add(reply);
        proposeResets();
    }

    private void proposeResets() {
        while (resetsInFlight < MAX_IN_FLIGHT && !resetsToPropose.isEmpty()) {
            SessionId next = resetsToPropose.iterator().next();
            resetsToPropose.remove(next);
            resetsInFlight++;
            proposals.propose(new Command.ResetTtl(next), verdict -> onResetVerdict(next, verdict));
        }
    }

    private void onResetVerdict(SessionId session, Verdict verdict) {
        resetsInFlight--;
        List<KeepAliveReply> replies = takeReplies(session);
        if (verdict instanceof Verdict.Done) {
            checkpointedSessions.remove(session);
            uncertainSessions.remove(session);
            replies.forEach(reply -> responder.accept(session, reply));
        } else {
            replies.forEach(KeepAliveReply::unconfirmed);
        }
        proposeResets();
    }

    private List<KeepAliveReply> takeReplies(SessionId session) {
        List<KeepAliveReply> replies = awaitingReset.remove(session);
        return replies == null ? List.of() : replies;
    }

    void sessionEnded(SessionId session) {
        checkpointedSessions.remove(session);
        uncertainSessions.remove(session);
        resetsToPropose.remove(session);
        takeReplies(session).forEach(KeepAliveReply::expired);
    }

    void termEnded() {
        awaitingReset.values().forEach(replies -> replies.forEach(KeepAliveReply::unconfirmed));
        awaitingReset.clear();
    }
}
