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
 * Defers non-blocking acquires ("tries") of cached locks. For use by any thread.
 *
 * <p>A client keeps holding a cached lock between uses, so only that client knows whether the lock
 * is in use. The leader therefore recalls the lock (asks the client to give it up), and proposes
 * the try once the client has responded or a timeout has elapsed.
 */
final class DeferredTries {
    static final long MAX_WAIT_MILLIS = 1_000;

    /** A deferred try. Compared by identity, because a request can be retried. */
    private static final class Try {
        private final ClientConnection connection;
        private final List<Grant> cachedHolds;
        private final Runnable proposeAction;

        Try(ClientConnection connection, List<Grant> cachedHolds, Runnable proposeAction) {
            this.connection = connection;
            this.cachedHolds = cachedHolds;
            this.proposeAction = proposeAction;
        }

        Stream<Claim> claims() {
            return cachedHolds.stream().map(Grant::claim);
        }
    }

    private final ReplicatedLog log;
    private final ConnectedSessions sessions;
    private final int capacity;
    private final Set<Try> pendingTries = Collections.synchronizedSet(new LinkedHashSet<>());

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
            ClientConnection connection,
            Request.Numbered request,
            List<LockName> names,
            Runnable proposeAction) {
        // Register the try while reading the state, so that no release of a cached hold is missed.
        Try attempt =
                log.read(
                                state ->
                                        registerIfDeferred(
                                                new Try(
                                                        connection,
                                                        state.cachedHolds(request, names),
                                                        proposeAction)))
                        .orElse(null);
        if (attempt == null) {
            return false;
        }
        if (attempt.cachedHolds.isEmpty()) {
            proposeAction.run();
            return true;
        }
        for (Grant hold : attempt.cachedHolds) {
            sessions.recall(
                    hold.claim().session(),
                    new Response.Recall(hold.claim().number(), hold.token(), 0, ""));
        }
        connection.schedule(() -> resume(attempt), MAX_WAIT_MILLIS);
        return true;
    }

    /**
     * Registers the try if it has to wait for cached holds. Returns the try, whether or not it has
     * to wait, or empty if it has to wait and too many tries are already deferred.
     */
    private Optional<Try> registerIfDeferred(Try attempt) {
        if (!attempt.cachedHolds.isEmpty()) {
            if (pendingTries.size() >= capacity) {
                return Optional.empty();
            }
            pendingTries.add(attempt);
        }
        return Optional.of(attempt);
    }

    /** Resumes the tries whose cached locks have all been released. */
    void resumeReleased(LockStateMachine state) {
        if (pendingTries.isEmpty()) {
            return;
        }
        Predicate<Claim> isGone =
                claim ->
                        state.claimState(claim.session(), claim.number())
                                instanceof ClaimState.Gone;
        List.copyOf(pendingTries).stream()
                .filter(each -> each.claims().allMatch(isGone))
                .forEach(this::resume);
    }

    /** Resumes the tries for a lock that the caching client reports as in use. */
    void inUse(SessionId session, LockName name) {
        Predicate<Claim> isInUse =
                claim -> claim.session().equals(session) && claim.name().equals(name);
        List.copyOf(pendingTries).stream()
                .filter(each -> each.claims().anyMatch(isInUse))
                .forEach(this::resume);
    }

    private void resume(Try attempt) {
        if (pendingTries.remove(attempt)) {
            attempt.connection.schedule(
                    () -> {
                        attempt.proposeAction.run();
                        // Flush the proposed command, which would otherwise wait in a batch.
                        log.appendOffered();
                    },
                    0);
        }
    }
}
