package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Finds the leader and keeps one connection to it. Owned by the loop.
 *
 * <p>A node that does not answer promptly may be dead or just far away. So the next node is tried
 * in parallel, and the first to answer is used.
 *
 * <p>If the leader's connection breaks, the link first reconnects to the same node, since the
 * connection may merely have been reset. If that fails, the leader has probably crashed and an
 * election is under way. The link then stays connected to the next node, which announces the
 * successor as soon as there is one.
 *
 * <p>If the leader stops responding, a {@link SuccessorWatch} watches for the next leader.
 *
 * <p>When a leader steps down, all its clients look for the successor at once. An idle client
 * therefore <i>yields</i>: it ignores the change until its next request, or until those with calls
 * have had time to get there.
 *
 * <p>Behind a load balancer, the leader's advertised address may be unreachable. The link then
 * reconnects through the balancer until it reaches the leader, with pauses determined by {@link
 * Redials}.
 *
 * <p>Requests on a lost connection get no answer: the owner is told of the loss and sends them
 * again on the next connection. The same holds for requests that a node refuses because it is not
 * the leader.
 */
public final class LeaderLink {
    private static final ClientLog LOG = new ClientLog(LeaderLink.class);

    /**
     * How long a <i>hint</i> (a node's report of who the leader is) is ignored if it names a node
     * that has failed. Followers keep reporting a dead leader until they detect its failure.
     */
    private static final long AVOID_FAILED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * How many hints are followed without a pause. The limit prevents a busy loop between two nodes
     * that redirect to each other.
     */
    private static final int MAX_HINTS_IN_A_ROW = 2;

    /**
     * How long to wait for a node to announce or become the next leader. Waiting can be faster than
     * searching: a leader that steps down soon learns of its successor.
     *
     * <p>Applies to a former leader, a reported leader, and the node that is tried after a leader
     * has crashed.
     */
    private static final long SUCCESSOR_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /**
     * A yield has three parts, each this fraction of the silence timeout (0.55 s by default): the
     * longest wait for a successor, the head start of busy clients, and a random delay.
     */
    private static final int SILENCE_PER_YIELD = 3;

    /** The backoff is reset after a connection to the leader has lasted this long. */
    private static final long STABLE_LEADER_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A refusal ends a connection that is older than this; see {@link #refused}. */
    private static final long MAX_REFUSED_CONNECTION_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double PAUSE_GROWTH = 1.25;

    private final Loop loop;
    private final Transport transport;
    private final Endpoints endpoints;
    private final Owner owner;
    private final Settings settings;
    private final ClusterGate<Address> gate;
    private final RandomGenerator random;
    private final Backoff backoff;
    private final Redials redials;
    private final SuccessorWatch successorWatch;
    private final SearchLog searchLog;
    private final CredentialsCheck credentialsCheck;

    /**
     * The unfinished handshakes other than the current attempt's. They continue until the leader is
     * found, because starting over with a slow node would take just as long again.
     */
    private final List<Attempt> pendingAttempts = new ArrayList<>();

    private @Nullable Attempt currentAttempt;

    /**
     * The address that answered last, or null if it is not a {@linkplain Endpoints#isFront front}:
     * a configured address that may belong to a load balancer.
     */
    private @Nullable Address balancerAddress;

    private Loop.@Nullable Timer pauseTimer;
    private int hintsInARow;
    private boolean closed;

    /**
     * The settings for connections to nodes.
     *
     * @param hello the first request on each connection
     * @param silenceNanos how long a node may be silent before it is considered dead
     * @param cluster the cluster that the nodes must belong to
     */
    public record Settings(Request.Hello hello, long silenceNanos, ClusterPin cluster) {}

    /** Why a node is tried. */
    private enum Trigger {
        ROUND_ROBIN,
        LEADER_HINT,
        PREVIOUS_LEADER,
        AFTER_CRASH
    }

    /** The owner of the link. */
    public interface Owner {
        /**
         * Called when a node is ready for requests. The first request reveals whether it is the
         * leader.
         */
        void linkUp();

        /** Called when the connection is lost, along with all unanswered requests. */
        void linkDown();

        /**
         * Called when the leader rejects this client's credentials. The search continues
         * regardless.
         */
        void denied(Response.Refused refused);

        /** Called when the node sends a message that is not the response to a request. */
        void pushed(Response response);

        /** Whether the client may still hold locks, and so must not move to another cluster. */
        boolean hasLiveLease();

        /** Whether a grant or the recall of a cached lock may arrive at any time. */
        boolean expectsPushes();
    }

    /** Handles the response to one request. */
    public interface ResponseHandler {
        /**
         * Handles the response.
         *
         * @param sentNanos when the request was handed to the connection, or a little earlier
         */
        void answered(Response response, long sentNanos);
    }

    /** Creates the link, which does nothing until {@link #connect}. */
    public LeaderLink(
            Loop loop,
            Transport transport,
            Endpoints endpoints,
            RandomGenerator random,
            Settings settings,
            Owner owner) {
        this.loop = loop;
        this.transport = transport;
        this.endpoints = endpoints;
        this.owner = owner;
        this.random = random;
        this.searchLog = new SearchLog(endpoints);
        this.settings = settings;
        this.credentialsCheck = new CredentialsCheck(settings.hello().login());
        this.backoff = new Backoff(FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, PAUSE_GROWTH, random);
        this.gate =
                new ClusterGate<>(
                        settings.cluster(),
                        new ClusterProbes(loop, transport, endpoints),
                        () -> !isUp() && !owner.hasLiveLease());
        this.redials = new Redials(random);
        this.successorWatch =
                new SuccessorWatch(
                        loop, transport, endpoints, random, this::newConnection, this::switchTo);
    }

    private NodeConnection newConnection(NodeConnection.Owner connectionOwner) {
        return new NodeConnection(loop, settings, gate, connectionOwner);
    }

    /** Starts searching for the leader, unless already connected or searching. */
    public void connect() {
        if (!closed && currentAttempt == null && pauseTimer == null) {
            connectTo(endpoints.next(), Trigger.ROUND_ROBIN);
        }
    }

    public boolean isUp() {
        return currentAttempt != null && currentAttempt.isUp;
    }

    /** Whether the connected node has proved to be the leader. */
    public boolean hasLeader() {
        return currentAttempt != null && currentAttempt.isUp && currentAttempt.isConfirmedLeader;
    }

    /** Whether the search has shown that no leader will serve this client right away. */
    public boolean isClusterUnavailable() {
        return !hasLeader() && endpoints.areUnavailable();
    }

    /** Sends a request to the connected node. Requires {@link #isUp}. */
    public void send(Request request, ResponseHandler handler) {
        if (currentAttempt == null) {
            throw new IllegalStateException("no connection");
        }
        if (currentAttempt.isYielding) {
            // The owner learns that the link is down, and sends the request again.
            currentAttempt.hasUnsentRequest = true;
            currentAttempt.yieldFor(0);
        } else {
            currentAttempt.connection.send(request, handler);
        }
    }

    /** Marks the connected node as the leader, after a response that only a leader can give. */
    public void confirmLeader() {
        if (currentAttempt != null) {
            currentAttempt.confirmLeader();
            checkCredentials();
        }
    }

    /** Finds out, once for each connection, whether the leader ignores the credentials. */
    public void checkCredentials() {
        if (currentAttempt != null && !currentAttempt.hasCheckedCredentials) {
            currentAttempt.hasCheckedCredentials = true;
            credentialsCheck.ask(currentAttempt.connection);
        }
    }

    /** Records that the connected node is too busy for a request. */
    public void busy(String reason) {
        if (currentAttempt != null) {
            endpoints.busy(currentAttempt.address, reason);
        }
    }

    /**
     * Handles a refusal by a node that is overloaded or in its restore grace period. As long as the
     * node is the leader, trying another node would not help. The link still moves on after a
     * while, in case the node has lost its leadership without noticing.
     */
    public void refused(String reason) {
        busy(reason);
        Attempt attempt = currentAttempt;
        if (attempt != null && attempt.connection.isOlderThan(MAX_REFUSED_CONNECTION_AGE_NANOS)) {
            leave(attempt, reason, null);
        } else {
            searchLog.recordFailure(loop.nanoTime());
        }
    }

    /** Disconnects and resumes the search, unless the connection was only just established. */
    public void abandon(String reason) {
        Attempt attempt = currentAttempt;
        if (attempt != null && attempt.connection.isOlderThanSilenceTimeout()) {
            leave(attempt, reason, null);
        }
    }

    public void close() {
        closed = true;
        gate.close();
        stop();
    }

    /** Drops all connections until the next {@link #connect}, without notifying the owner. */
    public void stop() {
        endPause();
        if (currentAttempt != null) {
            currentAttempt.end();
            currentAttempt = null;
        }
        closePendingAttempts();
    }

    private void endPause() {
        if (pauseTimer != null) {
            pauseTimer.cancel();
            pauseTimer = null;
        }
    }

    private void closePendingAttempts() {
        pendingAttempts.forEach(Attempt::end);
        pendingAttempts.clear();
    }

    private void connectTo(Address address, Trigger trigger) {
        Attempt attempt = new Attempt(address, trigger);
        currentAttempt = attempt;
        attempt.connection.open(transport, address);
    }

    /**
     * Switches to a node that has completed its handshake. Only a reported leader displaces a node
     * that is already in use and may yet prove to be the leader.
     */
    private void adopt(Attempt winner) {
        boolean wasUp = isUp();
        if (pendingAttempts.remove(winner)) {
            if (wasUp && winner.trigger != Trigger.LEADER_HINT) {
                winner.end();
                return;
            }
            if (currentAttempt != null && currentAttempt.connection.isHandshakeDone()) {
                currentAttempt.end();
            } else if (currentAttempt != null) {
                pendingAttempts.add(currentAttempt);
            }
            endPause();
            currentAttempt = winner;
        }
        balancerAddress = endpoints.isFront(winner.address) ? winner.address : null;
        for (Attempt duplicate : pendingAttemptsTo(winner.address)) {
            pendingAttempts.remove(duplicate);
            duplicate.end();
        }
        endpoints.succeeded(winner.address);
        if (wasUp) {
            owner.linkDown();
        }
        if (currentAttempt == winner) {
            winner.isUp = true;
            owner.linkUp();
        }
    }

    private List<Attempt> pendingAttemptsTo(Address address) {
        return pendingAttempts.stream().filter(attempt -> attempt.address.equals(address)).toList();
    }

    private void tryNextInParallel(Attempt attempt, String reason) {
        long now = loop.nanoTime();
        endpoints.failed(attempt.address, reason, now);
        if (attempt != currentAttempt) {
            return;
        }
        LOG.debug("trying the next node in parallel with {}: {}", attempt.address, reason);
        currentAttempt = null;
        pendingAttempts.add(attempt);
        searchLog.recordFailure(now);
        continueSearch(attempt, null);
    }

    private void fail(Attempt attempt, String reason) {
        endpoints.cannotServe(attempt.address);
        abandon(attempt, reason);
    }

    private void abandon(Attempt attempt, String reason) {
        boolean wasPending = pendingAttempts.remove(attempt);
        // Only the last of several attempts counts, or their timeouts would keep hints ignored.
        if (!wasPending || pendingAttemptsTo(attempt.address).isEmpty()) {
            endpoints.failed(attempt.address, reason, loop.nanoTime());
        }
        if (attempt.isConfirmedLeader && attempt.connection.isBroken()) {
            redials.leaderLost(loop.nanoTime());
        }
        if (wasPending) {
            attempt.end();
        } else {
            leave(attempt, reason, null);
        }
    }

    private void switchTo(Address successor) {
        Attempt oldLeader = currentAttempt;
        if (oldLeader == null) {
            return;
        }
        String reason = "has been replaced as the leader";
        endpoints.failed(oldLeader.address, reason, loop.nanoTime());
        if (disconnect(oldLeader, reason)) {
            connectTo(successor, Trigger.LEADER_HINT);
        }
    }

    /** Ends the attempt if it is the current one, and returns whether the search must resume. */
    private boolean disconnect(Attempt attempt, String reason) {
        if (currentAttempt != attempt) {
            return false;
        }
        LOG.debug("leaving {}: {}", attempt.address, reason);
        currentAttempt = null;
        attempt.end();
        searchLog.recordFailure(loop.nanoTime());
        if (attempt.wasStableLeader()) {
            backoff.reset();
        }
        if (attempt.isUp) {
            owner.linkDown();
        }
        return !closed && currentAttempt == null && pauseTimer == null;
    }

    /**
     * Disconnects from the node, and continues the search, with the hinted leader if there is one.
     */
    private void leave(Attempt attempt, String reason, @Nullable Address hint) {
        if (!disconnect(attempt, reason)) {
            return;
        }
        if (attempt.awaitsLeader && hint == null) {
            // No further pause is needed: the attempt has already waited for a leader.
            hintsInARow = 0;
            connectTo(
                    attempt.shouldRedial ? endpoints.nextFront() : endpoints.next(),
                    Trigger.ROUND_ROBIN);
        } else {
            continueSearch(attempt, hint);
        }
    }

    private void continueSearch(Attempt previous, @Nullable Address hint) {
        Address previousAddress = previous.address;
        if (hint != null && mayFollowHint(hint, previousAddress)) {
            hintsInARow++;
            connectTo(hint, Trigger.LEADER_HINT);
            return;
        }
        if (balancerAddress != null && endpoints.mayBeBehind(previousAddress, balancerAddress)) {
            // The members may be reachable only through the load balancer, so return to it.
            connectTo(balancerAddress, Trigger.ROUND_ROBIN);
            return;
        }
        hintsInARow = 0;
        if (redials.isDue() && endpoints.isFront(previousAddress)) {
            pause(
                    redials.nextPauseNanos(),
                    () -> connectTo(endpoints.nextFront(), Trigger.ROUND_ROBIN));
        } else if (previous.brokeWhileLeading()) {
            pause(backoff.nextNanos(), () -> connectTo(previousAddress, Trigger.PREVIOUS_LEADER));
        } else if (previous.indicatesCrash()) {
            connectTo(endpoints.next(), Trigger.AFTER_CRASH);
        } else {
            pause(backoff.nextNanos(), () -> connectTo(endpoints.next(), Trigger.ROUND_ROBIN));
        }
    }

    private void pause(long nanos, Runnable nextStep) {
        pauseTimer =
                loop.schedule(
                        () -> {
                            pauseTimer = null;
                            nextStep.run();
                        },
                        nanos);
    }

    /**
     * Adds the reported leader to the known nodes, and returns whether to connect to it now. An
     * earlier attempt may be stuck for good, so it prevents another only if a load balancer is the
     * likelier route.
     */
    private boolean mayFollowHint(Address hint, Address reporterAddress) {
        endpoints.learn(hint);
        return !hint.equals(reporterAddress)
                && hintsInARow < MAX_HINTS_IN_A_ROW
                && (pendingAttemptsTo(hint).isEmpty()
                        || !endpoints.mayBeBehind(hint, reporterAddress))
                && !endpoints.failedWithin(hint, AVOID_FAILED_NANOS, loop.nanoTime());
    }

    /** One attempt to use a node as the leader. */
    private final class Attempt implements NodeConnection.Owner {
        private final Address address;
        private final Trigger trigger;
        private final NodeConnection connection = newConnection(this);
        private Loop.Timer leaderTimer = Loop.Timer.NONE;
        private String nodeId = "";

        /** Whether the node was ever slow enough to start the {@link SuccessorWatch}. */
        private boolean wasSlow;

        private boolean isUp;

        /** Whether requests are suspended until the node announces a leader. */
        private boolean awaitsLeader;

        /** Whether the next attempt reconnects through a load balancer; see {@link Redials}. */
        private boolean shouldRedial;

        /** Whether this idle client lets others go first, and whom the node has announced since. */
        private boolean isYielding;

        private @Nullable Address announcedLeader;

        /** Why the connection failed during the yield, as it does when the old leader exits. */
        private @Nullable String deferredFailure;

        private boolean hasUnsentRequest;
        private boolean hasCheckedCredentials;
        private boolean isConfirmedLeader;
        private long leaderSinceNanos;

        Attempt(Address address, Trigger trigger) {
            this.address = address;
            this.trigger = trigger;
        }

        @Override
        public void onHandshakeDone(String nodeId) {
            this.nodeId = nodeId;
            endpoints.recordNodeId(address, nodeId);
            adopt(this);
        }

        @Override
        public void onSlowResponses() {
            wasSlow = true;
            successorWatch.onLeaderSlow(address, nodeId);
        }

        @Override
        public void onHandshakeLate(String reason) {
            tryNextInParallel(this, reason);
        }

        @Override
        public void failed(String reason) {
            if (isYielding && announcedLeader != null) {
                deferredFailure = reason;
            } else {
                fail(this, reason);
            }
        }

        /** The next connection through a load balancer may well reach a member. */
        @Override
        public void rejected(String reason) {
            abandon(this, reason);
        }

        @Override
        public void denied(Response.Refused refused) {
            fail(this, FailureText.of(refused));
            owner.denied(refused);
        }

        @Override
        public void pushed(Response response) {
            owner.pushed(response);
        }

        @Override
        public void onLeaderReported(@Nullable Address leader, boolean isPush) {
            long yieldNanos = settings.silenceNanos() / SILENCE_PER_YIELD;
            if (isYielding) {
                if (address.equals(leader)) {
                    yieldFor(0);
                } else if (leader != null && announcedLeader == null && !hasUnsentRequest) {
                    yieldFor(yieldNanos + random.nextLong(yieldNanos));
                }
                announcedLeader = leader == null ? announcedLeader : leader;
            } else if (isPush && address.equals(leader)) {
                resume();
            } else if (isPush && leader == null && isUp && isConfirmedLeader && isIdle()) {
                isYielding = true;
                announcedLeader = null;
                yieldFor(yieldNanos);
            } else if (isPush && leader != null && endpoints.mayBeBehind(leader, address)) {
                resendRequests();
            } else if (leader != null && mayFollowHint(leader, address)) {
                leave(this, "is not the leader", leader);
            } else if (!awaitsLeader) {
                planRedial(leader);
                waitForLeader();
            }
        }

        private boolean isIdle() {
            return !connection.hasCalls() && !owner.expectsPushes();
        }

        private void yieldFor(long nanos) {
            leaderTimer.cancel();
            leaderTimer = loop.schedule(this::stopYielding, nanos);
        }

        private void stopYielding() {
            isYielding = false;
            hasUnsentRequest = false;
            if (deferredFailure != null) {
                endpoints.failed(address, deferredFailure, loop.nanoTime());
                leave(this, deferredFailure, announcedLeader);
                return;
            }
            planRedial(null);
            waitForLeader();
            if (announcedLeader != null && currentAttempt == this) {
                onLeaderReported(announcedLeader, true);
            }
        }

        /**
         * Makes the owner resend its requests on this connection, because the announced leader may
         * be this very node, which the client reached at a different address.
         */
        private void resendRequests() {
            if (!awaitsLeader) {
                suspend();
            }
            if (currentAttempt == this) {
                resume();
            }
        }

        /**
         * Decides whether the next attempt should reconnect through the load balancer, in order to
         * reach a reported leader that may be behind it.
         */
        private void planRedial(@Nullable Address leader) {
            redials.stop();
            if (leader == null) {
                endpoints.cannotServe(address);
                endpoints.clearMissedLeaders();
            } else if (endpoints.mayBeBehind(leader, address)) {
                endpoints.recordMissedLeader(address, leader);
                if (!endpoints.isPinned(address)) {
                    redials.onLeaderReported(leader, loop.nanoTime());
                }
            }
            shouldRedial = redials.isDue();
        }

        @Override
        public void onMembersReported(List<Address> members) {
            endpoints.learnMembers(members, address);
            settings.cluster().recordMembers(members.size());
        }

        private void resume() {
            if (awaitsLeader) {
                awaitsLeader = false;
                leaderTimer.cancel();
                isUp = true;
                owner.linkUp();
            }
        }

        /**
         * Stays connected for a while, because a node announces a new leader as soon as it learns
         * of one.
         */
        private void waitForLeader() {
            leaderTimer =
                    loop.schedule(
                            () -> leave(this, "knows of no leader", null), leaderTimeoutNanos());
            suspend();
        }

        private void suspend() {
            awaitsLeader = true;
            hasCheckedCredentials = false;
            connection.dropCalls();
            if (isUp) {
                isUp = false;
                owner.linkDown();
            }
        }

        private long leaderTimeoutNanos() {
            if (shouldRedial) {
                return redials.nextPauseNanos();
            }
            long pauseNanos = backoff.nextNanos();
            boolean expectsSuccessor =
                    isConfirmedLeader
                            || trigger == Trigger.LEADER_HINT
                            || trigger == Trigger.AFTER_CRASH;
            return expectsSuccessor ? Math.max(pauseNanos, SUCCESSOR_TIMEOUT_NANOS) : pauseNanos;
        }

        void confirmLeader() {
            hintsInARow = 0;
            closePendingAttempts();
            redials.stop();
            endpoints.clearMissedLeaders();
            if (!isConfirmedLeader) {
                isConfirmedLeader = true;
                leaderSinceNanos = loop.nanoTime();
                searchLog.leaderFound(leaderSinceNanos);
            }
        }

        boolean brokeWhileLeading() {
            return isConfirmedLeader && !awaitsLeader && connection.isBroken();
        }

        /**
         * Whether this was a failed reconnect to the previous leader, which suggests that it has
         * crashed.
         */
        boolean indicatesCrash() {
            return trigger == Trigger.PREVIOUS_LEADER
                    && !isUp
                    && !awaitsLeader
                    && connection.isBroken();
        }

        boolean wasStableLeader() {
            return isConfirmedLeader && loop.nanoTime() - leaderSinceNanos > STABLE_LEADER_NANOS;
        }

        void end() {
            leaderTimer.cancel();
            connection.close();
            if (wasSlow) {
                successorWatch.stop();
            }
        }
    }
}
