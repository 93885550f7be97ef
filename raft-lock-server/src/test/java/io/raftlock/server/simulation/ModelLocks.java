package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockRecord;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The locks of the model. A claim for several waits in each queue, and holds all or none. */
final class ModelLocks {
    private final Map<LockName, ModelLock> byName = new HashMap<>();

    /** They have one user, so each may have set any key. */
    final Set<SessionId> redisSessions = new HashSet<>();

    ModelLock get(LockName name) {
        return byName.computeIfAbsent(name, any -> new ModelLock());
    }

    Collection<ModelLock> all() {
        return byName.values();
    }

    /** Returns the locks in use whose names begin so. */
    Stream<ModelLock> under(String prefix) {
        return byName.entrySet().stream()
                .filter(each -> each.getKey().value().startsWith(prefix))
                .map(Map.Entry::getValue)
                .filter(lock -> !lock.isUnused());
    }

    private List<ModelLock> of(Claim claim) {
        return claim.lock().names().stream().map(this::get).toList();
    }

    /** Returns all holds of a session, a set of locks once. */
    Set<Grant> holdsOf(SessionId session) {
        Set<Grant> holds = new LinkedHashSet<>();
        for (ModelLock lock : byName.values()) {
            lock.holds().stream()
                    .filter(hold -> hold.claim().session().equals(session))
                    .forEach(holds::add);
        }
        return holds;
    }

    /** Returns the hold that an acquire has led to. */
    Optional<Grant> holdOf(SessionId session, long number) {
        return byName.values().stream()
                .flatMap(lock -> lock.holdOf(session, number).stream())
                .findFirst();
    }

    /** Returns why the claim can neither hold its locks nor wait for them. */
    Optional<ErrorCode> objectionTo(Claim claim) {
        return of(claim).stream().flatMap(lock -> lock.objectionTo(claim).stream()).findFirst();
    }

    boolean admits(Claim claim) {
        return of(claim).stream().allMatch(lock -> lock.admits(claim));
    }

    /** Whether the claim's locks are free, and each set that is first for one waits for it. */
    boolean mayPass(Claim claim) {
        return of(claim).stream()
                .allMatch(
                        lock ->
                                lock.holds().isEmpty()
                                        && lock.queue().stream()
                                                .limit(1)
                                                .allMatch(
                                                        first ->
                                                                first.equals(claim)
                                                                        || first.lock().isSet()
                                                                                && awaitedBy(first)
                                                                                        .contains(
                                                                                                claim
                                                                                                        .session())));
    }

    /** Whether the claim waits without limit, and for a session that waits for its own. */
    boolean mayDeadlock(Claim claim) {
        return claim.lock().terms().isUntimed() && awaitedBy(claim).contains(claim.session());
    }

    /** Returns the sessions with a hold that a claim waits for, directly or through others. */
    private Set<SessionId> awaitedBy(Claim claim) {
        Set<SessionId> holders = new HashSet<>();
        Set<Claim> waits = new HashSet<>(Set.of(claim));
        int known = 0;
        while (known < holders.size() + waits.size()) {
            known = holders.size() + waits.size();
            for (Claim wait : List.copyOf(waits)) {
                for (ModelLock lock : of(wait)) {
                    lock.holds().forEach(hold -> holders.add(hold.claim().session()));
                    if (lock.holds().stream().anyMatch(ModelKeys::isKey)) {
                        holders.addAll(redisSessions);
                    }
                    if (lock.holds().isEmpty() && !lock.queue().isEmpty()) {
                        waits.add(lock.queue().get(0));
                    }
                }
            }
            waiters().filter(each -> holders.contains(each.session())).forEach(waits::add);
        }
        return holders;
    }

    Stream<Claim> waiters() {
        return byName.values().stream().flatMap(lock -> lock.queue().stream());
    }

    // -- changes

    void grant(Grant grant) {
        of(grant.claim()).forEach(lock -> lock.grant(grant));
    }

    void replace(Grant before, Grant after) {
        of(before.claim()).forEach(lock -> lock.replace(before, after));
    }

    void setDeadline(Grant hold, long millis) {
        replace(
                hold,
                new Grant(
                        hold.claim(),
                        hold.token(),
                        hold.sinceMillis(),
                        millis,
                        hold.spare(),
                        hold.handover()));
    }

    void end(Grant hold) {
        of(hold.claim()).forEach(lock -> lock.end(hold));
    }

    /** Returns the last of the claim's positions in the queues. */
    int enqueue(Claim claim) {
        return of(claim).stream().mapToInt(lock -> lock.enqueue(claim)).max().orElseThrow();
    }

    boolean dequeue(SessionId session, long number) {
        boolean found = false;
        for (ModelLock lock : byName.values()) {
            found |= lock.dequeue(session, number);
        }
        return found;
    }

    void dequeueAll(SessionId session) {
        byName.values().forEach(lock -> lock.dequeueAll(session));
    }

    /** Takes a waiter out of its queues that is next in each and can have all its locks. */
    Optional<Claim> poll() {
        for (ModelLock lock : byName.values()) {
            Optional<Claim> next = lock.next();
            if (next.isPresent()
                    && of(next.get()).stream().allMatch(each -> each.next().equals(next))) {
                dequeue(next.get().session(), next.get().number());
                return next;
            }
        }
        return Optional.empty();
    }

    // -- the state that a node has

    void compareWith(List<LockRecord> records) {
        Set<LockName> used = new HashSet<>();
        for (LockRecord lock : records) {
            used.add(lock.name());
            List<Grant> holds = get(lock.name()).holds();
            require(holds.equals(lock.holds()), "%s instead of %s hold", lock.holds(), holds);
            List<Claim> queue = get(lock.name()).queue();
            require(queue.equals(lock.waiters()), "%s instead of %s wait", lock.waiters(), queue);
        }
        byName.forEach(
                (name, lock) ->
                        require(
                                used.contains(name) != lock.isUnused(),
                                "%s is in use, or unused, in the model alone",
                                name));
    }
}
