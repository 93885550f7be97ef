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
 * Defers non-blocking acquires ("tries") of cached locks. Only the caching client knows whether
 * such a lock is in use, so a try is proposed once that client has responded to a recall, or after
 * a timeout. For use by any thread.
 */
final class DeferredTries {
    static final long MAX_WAIT_MILLIS = 1_000;

    /** A deferred try. Compared by identity, because a request can be retried. */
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
     * Proposes a try, either immediately or later on its connection's event loop.
     *
     * @return false if too many tries are deferred, in which case the client must retry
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

    /**
     * Registers the try if it has to wait. Returns the try, or empty if there is no room for it.
     */
    private Optional<Try> add(Try deferred) {
        if (!deferred.cached.isEmpty()) {
            if (waiting.size() >= capacity) {
                return Optional.empty();
            }
            waiting.add(deferred);
        }
        return Optional.of(deferred);
    }

    /** Resumes the tries whose cached locks have all been released. */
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

    /** Resumes the tries for a lock that the caching client reports as in use. */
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
