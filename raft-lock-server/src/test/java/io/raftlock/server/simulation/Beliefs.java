package io.raftlock.server.simulation;

import static io.raftlock.server.simulation.Violation.require;

import io.raftlock.client.LockLostException;
import io.raftlock.client.LossReason;
import io.raftlock.client.SessionState;
import io.raftlock.client.TokenStatus;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.lock.Claim;
import io.raftlock.server.lock.Grant;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The holds that programs have been given through the API, compared with the log and with each
 * other: no belief is stale, holders exclude each other, and tokens rise.
 */
final class Beliefs {
    static final long NO_TOKEN = 0;

    /** An acquire, as its client numbers it over all its sessions. */
    private record Numbered(ClientProcess client, long number) {}

    private final World world;
    private final List<Program> programs = new ArrayList<>();
    private final List<Belief> current = new ArrayList<>();
    private final Map<LockName, Long> highestTokens = new HashMap<>();
    private final Map<LockName, Long> exclusiveTokens = new HashMap<>();
    private final Map<Numbered, CachedUses> cachedUses = new HashMap<>();
    private final Map<ClientProcess, Long> lastFrameSteps = new HashMap<>();

    /** By when a client has to give a hold up, after what it was told. */
    private final Map<Numbered, Long> toldEndNanos = new HashMap<>();

    Beliefs(World world) {
        this.world = world;
    }

    /**
     * A call has returned a hold.
     *
     * @param remaining asks the client; null if only the holder's thread can
     */
    Belief add(Call call, long token, Supplier<Duration> remaining) {
        Belief added = new Belief(call, token, remaining);
        added.observe(remaining == null ? call.lock.remaining() : remaining.get());
        for (Belief other : current) {
            require(!added.conflictsWith(other), "%s is granted beside %s", added, other);
        }
        if (token != NO_TOKEN && !added.isTakenAway()) {
            call.names.forEach(name -> checkToken(name, added));
        }
        current.add(added);
        return added;
    }

    private void checkToken(LockName name, Belief added) {
        boolean isExclusive = added.call.isExclusive;
        long last = (isExclusive ? highestTokens : exclusiveTokens).getOrDefault(name, 0L);
        require(added.token > last, "%s comes after token %d", added, last);
        added.previousToken = last;
        highestTokens.merge(name, added.token, Math::max);
        if (isExclusive) {
            exclusiveTokens.put(name, added.token);
        }
    }

    /** To be called whenever the log has changed. */
    void checkAll() {
        programs.forEach(this::checkSession);
        for (Belief belief : current) {
            belief.observe(belief.remaining == null ? Duration.ZERO : belief.remaining.get());
        }
    }

    private void checkSession(Program program) {
        SessionState state = program.client.sessionState();
        if (state == SessionState.ACTIVE || state == SessionState.SUSPECT) {
            SessionId session = program.client.sessionId().orElseThrow();
            require(
                    world.history.isAlive(session) || world.history.isMarked(session),
                    "session %s has ended under its client",
                    session);
        }
    }

    void watch(Program started) {
        programs.add(started);
    }

    void forget(Program dead) {
        programs.remove(dead);
        current.removeIf(belief -> belief.call.program == dead);
    }

    /** A frame that may renew the lease reaches the client's loop. */
    void heard(ClientProcess client) {
        lastFrameSteps.put(client, world.timeline.steps());
    }

    /** A frame that the client must heed reaches its loop. */
    void told(ClientProcess client, Response response) {
        heard(client);
        if (response instanceof Response.Recall recall) {
            recalled(client, recall);
        } else if (response instanceof Response.KeptAlive answer) {
            answer.recalled().forEach(recall -> recalled(client, recall));
            answer.gone().forEach(number -> endsIn(new Numbered(client, number), 0));
        }
    }

    private void recalled(ClientProcess client, Response.Recall recall) {
        Numbered hold = new Numbered(client, recall.number());
        usesOf(hold).recalled(recall.graceMillis() > 0);
        if (recall.graceMillis() > 0) {
            endsIn(hold, TimeUnit.MILLISECONDS.toNanos(recall.graceMillis()));
        }
    }

    private CachedUses usesOf(Numbered hold) {
        return cachedUses.computeIfAbsent(hold, any -> new CachedUses(world));
    }

    private void endsIn(Numbered hold, long nanos) {
        toldEndNanos.merge(hold, world.timeline.nowNanos() + nanos, Math::min);
    }

    /** One hold in the hands of a program. */
    @SuppressWarnings("ReferenceEquality") // identity is what matters here
    final class Belief {
        final Call call;
        final long token;
        private final Supplier<Duration> remaining;

        /** Of the hold in the log; null for a lock that is held within its client alone. */
        private final Claim claim;

        /** The latest end that {@code remaining()} has named, in true time. */
        private long promisedUntilNanos;

        /** The token that a program was last given for the lock before this one, or 0. */
        long previousToken;

        private boolean isFromCache;
        private boolean isExtending;
        private boolean wasExtended;
        private boolean hadDeadline;

        private Belief(Call call, long token, Supplier<Duration> remaining) {
            this.call = call;
            this.token = token;
            this.remaining = remaining;
            claim = token == NO_TOKEN ? null : findClaim();
        }

        private Claim findClaim() {
            SessionId session = call.program.client.sessionId().orElse(null);
            require(session != null, "%s is granted without a session", this);
            Grant grant = world.history.grantOf(session, call.names, call.metadata, token);
            if (grant == null) {
                return findWait(session);
            }
            isFromCache = token != grant.token();
            if (isFromCache) {
                world.count(Feature.CACHED_TAKE);
                usesOf(numbered(grant.claim()))
                        .taken(call, this, lastFrameSteps.getOrDefault(call.program.process, 0L));
            }
            return grant.claim();
        }

        /** A grant may precede its entry, if everybody ahead has let go. */
        private Claim findWait(SessionId session) {
            Claim waiter = world.history.waitWithTicket(session, token);
            require(
                    waiter != null && waiter.lock().metadata().equals(call.metadata),
                    "the log has not granted %s",
                    this);
            List<Claim> overtaken = world.history.unreleasedAhead(waiter);
            require(overtaken.isEmpty(), "%s overtakes %s", this, overtaken);
            world.count(Feature.EARLY_GRANT);
            return waiter;
        }

        private Numbered numbered(Claim of) {
            return new Numbered(call.program.process, of.number());
        }

        /** Checks what the client says now, and what it has promised before. */
        void observe(Duration left) {
            long now = world.timeline.nowNanos();
            long endNanos = now + call.program.process.trueNanos(left);
            if (!isExtending) {
                promisedUntilNanos = Math.max(promisedUntilNanos, endNanos);
            }
            if (claim == null) {
                return;
            }
            if (!left.isZero()) {
                require(
                        endNanos <= toldEndNanos.getOrDefault(numbered(claim), Long.MAX_VALUE),
                        "%s outlasts the end that its client was told",
                        this);
                // No operator ends a hold before its holder knows or its lease has ended, except
                // with a grace period. The holder can then rely on its token alone.
                require(
                        world.history.isHeld(claim, token)
                                || recalls().isOvertaken(claim)
                                || world.history.isOvertaken(claim.session()),
                        "%s is believed, and the log has ended it",
                        this);
            } else if (isPromised()) {
                require(
                        world.history.isHeld(claim, token) || isTakenAway(),
                        "%s ends before remaining() said",
                        this);
            }
        }

        private boolean isPromised() {
            return world.timeline.nowNanos() < promisedUntilNanos && !call.program.isClosing();
        }

        boolean isFromCache() {
            return isFromCache;
        }

        /** Whether the present cluster has the hold. */
        boolean isInLog() {
            return claim != null && world.history.holds(claim.session(), claim.number());
        }

        /** Whether the cluster has a hold that nothing but its client's release is about to end. */
        boolean awaitsRelease() {
            return isInLog()
                    && !claim.lock().terms().isCached()
                    && call.program.client.sessionId().equals(Optional.of(claim.session()));
        }

        private ModelRecalls recalls() {
            return world.history.recalls(claim.session());
        }

        /** Whether an operator has stepped in, which voids the promises to the holder. */
        private boolean isTakenAway() {
            return world.history.isMarked(claim.session()) || recalls().isForced(claim);
        }

        private boolean conflictsWith(Belief other) {
            if (call.caller == other.call.caller
                    || !(call.isExclusive || other.call.isExclusive)
                    || Collections.disjoint(call.names, other.call.names)
                    || !other.isBelieved()) {
                return false;
            }
            if (claim == null || other.claim == null) {
                return call.program == other.call.program;
            }
            return !isTakenAway() && !other.isTakenAway();
        }

        private boolean isBelieved() {
            return remaining == null ? isPromised() : !remaining.get().isZero();
        }

        /** Whether the hold may have been granted early. */
        boolean hasTicket() {
            return claim != null && claim.ticket() != 0;
        }

        /** Checks what a validation says of a hold with a ticket that has lasted throughout. */
        void checkValidated(TokenStatus status) {
            require(
                    status == TokenStatus.CURRENT
                            || isTakenAway()
                            || (status == TokenStatus.UNKNOWN && world.mayHaveDroppedRelease),
                    "%s is called %s",
                    this,
                    status);
        }

        /** Checks that the cluster may refuse to extend the hold. */
        void checkMayHaveEnded() {
            require(
                    !hasTicket() || hadDeadline || isTakenAway() || !current.contains(this),
                    "%s is said to have ended before its extension",
                    this);
        }

        void checkIsUpgradeOf(Belief read) {
            require(
                    read.isTakenAway() || world.history.wasUpgrade(claim),
                    "%s is granted after the end of its read hold",
                    this);
        }

        /** An extension may also shorten the hold. */
        void extending(boolean isUnderWay) {
            isExtending = isUnderWay;
            hadDeadline |= !isUnderWay;
            wasExtended = true;
            promisedUntilNanos = 0;
        }

        /** The holder is about to release or detach it. */
        void end() {
            current.remove(this);
            if (claim != null && call.isCached()) {
                usesOf(numbered(claim)).released(call.program);
            }
        }

        /**
         * Checks the result of the release or detach.
         *
         * @param failure null if it has succeeded
         */
        void ended(Throwable failure) {
            if (failure == null) {
                require(
                        !isInLog() || claim.lock().terms().isCached(),
                        "%s is released, and the log still has it",
                        this);
                if (hasTicket() && world.history.wasReleasedAsWait(claim)) {
                    world.count(Feature.RELEASE_BEFORE_GRANT);
                }
            } else if (failure instanceof LockLostException lost
                    && lost.reason() == LossReason.NO_LONGER_HELD) {
                require(
                        wasExtended || claim.lock().maxHoldMillis() > 0 || isTakenAway(),
                        "%s is said to have ended before its release",
                        this);
            } else {
                call.program.expectOfHold(failure);
            }
        }

        @Override
        public String toString() {
            return "the hold of %s with token %d (%s)".formatted(call.names, token, call.metadata);
        }
    }
}
