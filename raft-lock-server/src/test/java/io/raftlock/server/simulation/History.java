package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.Snapshot;
import io.raftlock.server.lock.User;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** What the log has done so far, as the first node to apply each entry saw it. */
final class History {
    private record Seen(Applied effect, Snapshot state) {}

    private record Released(SessionId session, long owner, long token) {}

    /** The clusters that were lost, as they were then, and last the present one. */
    private final List<Model> models = new ArrayList<>(List.of(new Model()));

    private Model model = models.get(0);
    private final Map<Long, Seen> byIndex = new HashMap<>();
    private final Set<Released> arrivedReleases = new HashSet<>();
    private final Set<String> loggedMetadata = new HashSet<>();
    private Snapshot state = Snapshot.EMPTY;
    private long entries;

    /**
     * A node has applied an entry: as the others did, or as the model says if it is the first,
     * which is returned.
     */
    boolean applied(long index, Entry entry, Applied effect, Supplier<Snapshot> after) {
        for (Command command : entry.commands()) {
            if (command instanceof Command.Numbered numbered
                    && numbered.request() instanceof Request.Acquire acquire) {
                loggedMetadata.add(acquire.lock().metadata());
            }
        }
        Seen seen = byIndex.get(index);
        if (seen != null) {
            require(
                    effect.equals(seen.effect),
                    "two effects of entry %d:%n%s%n%s",
                    index,
                    effect,
                    seen.effect);
            return false;
        }
        require(state.appliedIndex() < index, "entry %d is applied late", index);
        state = after.get();
        byIndex.put(index, new Seen(effect, state));
        entries++;
        model.apply(index, entry, effect);
        model.compareWith(state);
        return true;
    }

    /** The cluster is lost, and a new one begins with this state. */
    void refounded(Snapshot first) {
        model = new Model(first, model);
        models.add(model);
        state = first;
        byIndex.clear();
        byIndex.put(first.appliedIndex(), new Seen(new Applied(List.of(), List.of()), first));
    }

    /** Checks the state of a node that has caught up, or goes on from a snapshot. */
    void checkState(Snapshot other) {
        long index = other.appliedIndex();
        Snapshot first = index == 0 ? Snapshot.EMPTY : byIndex.get(index).state;
        require(other.equals(first), "two states after entry %d:%n%s%n%s", index, other, first);
    }

    /** Returns the state after the last entry that any node has applied. */
    Snapshot state() {
        return state;
    }

    boolean isRestored() {
        return models.size() > 1;
    }

    boolean isUpgraded() {
        return state.format() > Snapshot.FIRST_FORMAT;
    }

    /** Returns the user of the programs, once there is one. */
    Optional<User> user() {
        return state.users().stream().filter(user -> !user.isAnyone()).findAny();
    }

    long entries() {
        return entries;
    }

    long grants() {
        return model.grants();
    }

    /** Returns by how much all latches together have been counted down. */
    long counted() {
        return models.stream().mapToLong(Model::counted).sum();
    }

    boolean hasOpened(LockName latch) {
        return models.stream().anyMatch(each -> each.lock(latch).hasOpened());
    }

    /** Whether the cluster does not know the session, or not any more. */
    boolean isEnded(SessionId session) {
        return model.isEnded(session);
    }

    /** Whether the session is open, or was open when its cluster was lost. */
    boolean isAlive(SessionId session) {
        return !modelOf(session).isEnded(session);
    }

    /** Whether an operator has ended the session, or is ending it. */
    boolean isMarked(SessionId session) {
        return modelOf(session).isMarked(session);
    }

    /** Whether an operator has chosen to end the session whether or not its client knows. */
    boolean isOvertaken(SessionId session) {
        return modelOf(session).isOvertaken(session);
    }

    private Model modelOf(SessionId session) {
        for (Model each : models) {
            if (each.knows(session)) {
                return each;
            }
        }
        return model;
    }

    /** Returns the grant that has given a session this token, even if it has ended, or null. */
    Grant grantOf(SessionId session, List<LockName> names, String metadata, long token) {
        return modelOf(session).grantOf(session, names, metadata, token);
    }

    boolean wasUpgrade(Claim claim) {
        return modelOf(claim.session()).lock(claim.name()).wasGrantedToHolder(claim);
    }

    /** Whether the acquire with this number holds its lock. */
    boolean holds(SessionId session, long number) {
        return model.holds(session, number);
    }

    /** Returns the wait of a session that got this ticket, even if it has ended, or null. */
    Claim waitWithTicket(SessionId session, long ticket) {
        Claim waiter = modelOf(session).waitWithTicket(ticket);
        return waiter != null && waiter.session().equals(session) ? waiter : null;
    }

    /** A release has reached a node, whether or not it will reach the log. */
    void releaseArrived(Request.Release release) {
        arrivedReleases.add(new Released(release.session(), release.owner(), release.token()));
    }

    /** Returns the claims ahead of a waiter in the log that their clients have not released. */
    List<Claim> unreleasedAhead(Claim waiter) {
        ModelLock lock = modelOf(waiter.session()).lock(waiter.name());
        return lock.ahead(waiter).stream()
                .filter(
                        claim -> {
                            long token =
                                    lock.holdOf(claim.session(), claim.number())
                                            .map(Grant::token)
                                            .orElse(claim.ticket());
                            return !arrivedReleases.contains(
                                    new Released(claim.session(), claim.lock().owner(), token));
                        })
                .toList();
    }

    boolean wasReleasedAsWait(Claim claim) {
        return modelOf(claim.session()).wasReleasedAsWait(claim);
    }

    /**
     * Whether its locks are {@linkplain ModelLock#isDue due} to it, or were when its cluster was
     * lost and nobody has them now.
     */
    boolean isHeld(Claim claim, long token) {
        Model own = modelOf(claim.session());
        for (LockName name : claim.lock().names()) {
            if (!own.lock(name).isDue(claim, token)) {
                return false;
            }
            for (int later = models.indexOf(own) + 1; later < models.size(); later++) {
                if (!models.get(later).lock(name).holds().stream().allMatch(Grant::isReservation)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the recalls and spare tokens of the session's cluster. */
    ModelRecalls recalls(SessionId session) {
        return modelOf(session).recalls();
    }

    List<Grant> holds(LockName name) {
        return model.lock(name).holds();
    }

    /** Whether an acquire with this metadata has been applied. */
    boolean hasAcquire(String metadata) {
        return loggedMetadata.contains(metadata);
    }
}
