package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.lock.Snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** What the log has done so far, as the first node to apply each entry saw it. */
final class History {
    private record Seen(Applied effect, Snapshot state) {}

    /** The clusters that were lost, as they were then. */
    private final List<Model> lost = new ArrayList<>();

    private Model model = new Model();
    private final TreeMap<Long, Seen> byIndex = new TreeMap<>();
    private long entries;

    /**
     * A node has applied an entry: as the others did, or as the model says if it is the first,
     * which is returned.
     */
    boolean applied(long index, Entry entry, Applied effect, Snapshot state) {
        Seen seen = byIndex.get(index);
        if (seen != null) {
            require(
                    effect.equals(seen.effect),
                    "two effects of entry %d:%n%s%n%s",
                    index,
                    effect,
                    seen.effect);
            require(
                    state.equals(seen.state),
                    "two states after entry %d:%n%s%n%s",
                    index,
                    state,
                    seen.state);
            return false;
        }
        require(byIndex.isEmpty() || byIndex.lastKey() < index, "entry %d is applied late", index);
        byIndex.put(index, new Seen(effect, state));
        entries++;
        model.apply(index, entry, effect);
        model.compareWith(state);
        return true;
    }

    /** The cluster is lost, and a new one begins with this state. */
    void refounded(Snapshot first) {
        lost.add(model);
        model = new Model(first, model);
        byIndex.clear();
        byIndex.put(first.appliedIndex(), new Seen(new Applied(List.of(), List.of()), first));
    }

    /** A node goes on from a snapshot. */
    void loaded(Snapshot state) {
        Seen seen = byIndex.get(state.appliedIndex());
        require(
                seen != null && state.equals(seen.state),
                "a snapshot is the state it was taken of");
    }

    long entries() {
        return entries;
    }

    long grants() {
        return model.grants() + lost.stream().mapToLong(Model::grants).sum();
    }

    /** Whether the cluster does not know the session, or not any more. */
    boolean isEnded(SessionId session) {
        return model.isEnded(session);
    }

    /** Whether the session is open, or was open when its cluster was lost. */
    boolean isAlive(SessionId session) {
        return !modelOf(session).isEnded(session);
    }

    /** Whether the session ended with its user: its client learns of that late. */
    boolean isWithdrawn(SessionId session) {
        return modelOf(session).isWithdrawn(session);
    }

    private Model modelOf(SessionId session) {
        return lost.stream().filter(each -> each.knows(session)).findFirst().orElse(model);
    }

    boolean isHeldBy(LockName name, SessionId session, long number, long token) {
        return modelOf(session).isHeldBy(name, session, number, token)
                && isFreeSince(session, name);
    }

    boolean isHeldBy(LockName name, SessionId session, long number) {
        return modelOf(session).isHeldBy(name, session, number) && isFreeSince(session, name);
    }

    /** Whether no cluster after the session's own has granted the lock to anybody. */
    private boolean isFreeSince(SessionId session, LockName name) {
        int own = lost.indexOf(modelOf(session));
        return own < 0
                || model.isFree(name)
                        && lost.subList(own + 1, lost.size()).stream()
                                .allMatch(each -> each.isFree(name));
    }

    /** Returns the recalls and spare tokens of the session's cluster. */
    ModelRecalls recalls(SessionId session) {
        return modelOf(session).recalls();
    }

    List<Grant> holds(LockName name) {
        return model.holds(name);
    }

    void checkAnswer(SessionId session, long number, Outcome outcome) {
        if (outcome.equals(new Outcome.Refused(ErrorCode.SESSION_EXPIRED))) {
            require(isEnded(session), "session %s is said to have ended", session);
        } else {
            modelOf(session).checkAnswer(session, number, outcome);
        }
    }
}
