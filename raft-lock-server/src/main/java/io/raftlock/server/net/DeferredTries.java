package io.raftlock.server.net;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.ClaimState;
import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.log.ReplicatedLog;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tries for cached locks. Only its client knows whether such a lock is in use, so a try is proposed
 * when that has answered. For use by any thread.
 */
final class DeferredTries {
    static final long MAX_WAIT_MILLIS = 1_000;

    /** Compared by identity, as a request can be repeated. */
    private static final class Try {
        private final ClientConnection from;
        private final List<Grant> cached;
        private final Runnable propose;

        Try(ClientConnection from, List<Grant> cached, Runnable propose) {
            this.from = from;
            this.cached = cached;
            this.propose = propose;
        }

        Stream<Claim> claims() {
            return cached.stream().map(Grant::claim);
        }
    }

    private final ReplicatedLog log;
    private final ConnectedSessions sessions;
    private final int capacity;
    private final Set<Try> waiting = Collections.synchronizedSet(new LinkedHashSet<>());

    DeferredTries(ReplicatedLog log, ConnectedSessions sessions, int capacity) {
        this.capacity = capacity;
        this.log = log;
        this.sessions = sessions;
    }

    /**
     * Runs the proposal of a try: at once, or later on its connection's event loop.
     *
     * @return false if too many tries wait, so that this one has to be repeated
     */
    boolean submit(
            ClientConnection from,
            Request.Numbered request,
            List<LockName> wanted,
            Runnable propose) {
        // Added during the read, so that no release is applied in between and missed.
        Try deferred =
                log.read(state -> add(new Try(from, state.cachedHolds(request, wanted), propose)))
                        .orElse(null);
        if (deferred == null) {
            return false;
        }
        if (deferred.cached.isEmpty()) {
            propose.run();
            return true;
        }
        for (Grant hold : deferred.cached) {
            sessions.recall(
                    hold.claim().session(),
                    new Response.Recall(hold.claim().number(), hold.token(), 0, ""),
                    ClientConnection::flushNow);
        }
        from.schedule(() -> resume(deferred), MAX_WAIT_MILLIS);
        return true;
    }

    /** Returns the try, or empty if it needs to wait and there is no room. */
    private Optional<Try> add(Try deferred) {
        if (!deferred.cached.isEmpty()) {
            if (waiting.size() >= capacity) {
                return Optional.empty();
            }
            waiting.add(deferred);
        }
        return Optional.of(deferred);
    }

    /** Resumes the tries whose locks have been given back. */
    void check(LockStateMachine state) {
        if (waiting.isEmpty()) {
            return;
        }
        Predicate<Claim> isGone =
                claim ->
                        state.claimState(claim.session(), claim.number())
                                instanceof ClaimState.Gone;
        List.copyOf(waiting).stream()
                .filter(each -> each.claims().allMatch(isGone))
                .forEach(this::resume);
    }

    /** Resumes the tries for a lock that its client is using. */
    void inUse(SessionId session, LockName name) {
        Predicate<Claim> isUsed =
                claim -> claim.session().equals(session) && claim.name().equals(name);
        List.copyOf(waiting).stream()
                .filter(each -> each.claims().anyMatch(isUsed))
                .forEach(this::resume);
    }

    private void resume(Try deferred) {
        if (waiting.remove(deferred)) {
            deferred.from.schedule(
                    () -> {
                        deferred.propose.run();
                        log.appendOffered();
                    },
                    0);
        }
    }
}
