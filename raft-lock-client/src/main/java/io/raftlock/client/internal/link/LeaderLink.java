package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.Backoff;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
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
 * <p>A node that does not answer promptly may be dead or just far away. So the next one is tried in
 * parallel, and the first to answer is used.
 *
 * <p>If the leader's connection breaks, the leader is tried first, as it may have been a mere
 * reset. If that fails too, its process has probably ended and the others are electing a successor:
 * the link waits at the next node, which announces the successor as soon as there is one.
 *
 * <p>If the leader stops responding, a {@link SuccessorWatch} looks out for the next one.
 *
 * <p>Behind a load balancer, the leader's advertised address may be unreachable. The link then
 * reconnects through the balancer until it reaches the leader, at the pace of {@link Redials}.
 *
 * <p>Requests on a lost connection get no answer: the owner is told of the loss and sends them
 * again on the next connection. The same holds for requests that a node refuses because it is not
 * the leader.
 */
public final class LeaderLink {
    private static final ClientLog LOG = new ClientLog(LeaderLink.class);

    /**
     * How long hints to a failed node are ignored. Followers keep reporting a dead leader until
     * they detect its failure.
     */
    private static final long AVOID_FAILED_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * Two nodes that redirect to each other must not send a client back and forth without a pause.
     */
    private static final int MAX_HINTS_IN_A_ROW = 2;

    /**
     * How long to wait for a node to announce or become the next leader. Applies if the node was
     * the leader, was reported as the leader, or is tried after the leader crashed. A leader that
     * steps down learns of its successor sooner than a search of the other nodes would find it.
     */
    private static final long SUCCESSOR_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(150);

    /** The backoff is reset after a connection to the leader has lasted this long. */
    private static final long STEADY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long LONGEST_REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(60);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final double PAUSE_GROWTH = 1.25;

    private final Loop loop;
    private final Transport transport;
    private final Endpoints endpoints;
    private final Owner owner;
    private final Settings settings;
    private final Backoff backoff;
    private final Redials redials;
    private final SuccessorWatch successorWatch;
    private final SearchLog searchLog;
    private final CredentialsCheck credentials;

    /** Nodes that did not answer in time but still may, while the search goes on. */
    private final List<Attempt> lateAttempts = new ArrayList<>();

    private @Nullable Attempt current;

    /**
     * The address that answered last, if it may be a {@linkplain Endpoints#isFront load balancer}.
     */
    private @Nullable Address front;

    private Loop.@Nullable Timer pause;
    private int hintsInARow;
    private boolean closed;

    /**
     * The settings for connections to nodes.
     *
     * @param hello the first request on each connection
     * @param silenceNanos how long a node may be silent before it is considered dead
     */
    public record Settings(Request.Hello hello, long silenceNanos) {}

    /** Why a node is tried. */
    private enum Reason {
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

        void pushed(Response response);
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
        this.searchLog = new SearchLog(endpoints);
        this.settings = settings;
        this.credentials = new CredentialsCheck(settings.hello().login());
        this.backoff = new Backoff(FIRST_PAUSE_NANOS, LONGEST_PAUSE_NANOS, PAUSE_GROWTH, random);
        this.redials = new Redials(random);
        this.successorWatch =
                new SuccessorWatch(loop, transport, endpoints, random, settings, this::switchTo);
    }

    /** Starts searching for the leader, unless already connected or searching. */
    public void connect() {
        if (!closed && current == null && pause == null) {
            connectTo(endpoints.next(), Reason.ROUND_ROBIN);
        }
    }

    public boolean isUp() {
        return current != null && current.up;
    }

    /** Whether the connected node has proved to be the leader. */
    public boolean hasLeader() {
        return current != null && current.up && current.leads;
    }

    /** Sends a request to the connected node. Requires {@link #isUp}. */
    public void send(Request request, ResponseHandler handler) {
        if (current == null) {
            throw new IllegalStateException("no connection");
        }
        current.node.send(request, handler);
    }

    /** Marks the connected node as the leader, after a response that only a leader can give. */
    public void confirmLeader() {
        if (current != null) {
            current.confirmLeader();
            checkCredentials();
        }
    }

    /** Finds out, once for each connection, whether the leader ignores the credentials. */
    public void checkCredentials() {
        if (current != null && !current.credentialsChecked) {
            current.credentialsChecked = true;
            credentials.ask(current.node);
        }
    }

    /** Records that the connected node is too busy for a request. */
    public void busy(String reason) {
        if (current != null) {
            endpoints.busy(current.address, reason);
        }
    }

    /**
     * Handles a refusal by a node that is overloaded or in its restore grace period. While it is
     * the leader, no other node can do better. The link still moves on after a while, in case the
     * node has lost its leadership without noticing.
     */
    public void refused(String reason) {
        busy(reason);
        Attempt attempt = current;
        if (attempt != null && attempt.node.isOlderThan(LONGEST_REFUSAL_NANOS)) {
            leave(attempt, reason, null);
        } else {
            searchLog.notServed(loop.nanoTime());
        }
    }

    /** Disconnects and resumes the search, unless the connection was only just established. */
    public void abandon(String reason) {
        Attempt attempt = current;
        if (attempt != null && attempt.node.isEstablished()) {
            leave(attempt, reason, null);
        }
    }

    public void close() {
        closed = true;
        endPause();
        if (current != null) {
            current.end();
            current = null;
        }
        closeLate();
    }

    private void endPause() {
        if (pause != null) {
            pause.cancel();
            pause = null;
        }
    }

    private void closeLate() {
        lateAttempts.forEach(Attempt::end);
        lateAttempts.clear();
    }

    private void connectTo(Address address, Reason why) {
        Attempt attempt = new Attempt(address, why);
        current = attempt;
        attempt.node.open(transport, address);
    }

    /**
     * Uses the first node to answer, and drops the others. A load balancer answers sooner than a
     * distant leader, so it does not cancel a pending attempt to reach a reported leader.
     */
    private void use(Attempt first) {
        boolean wasUp = isUp();
        if (lateAttempts.remove(first)) {
            if (current != null) {
                current.end();
            }
            endPause();
            current = first;
        }
        front = endpoints.isFront(first.address) ? first.address : null;
        for (Attempt late : List.copyOf(lateAttempts)) {
            if (late.why != Reason.LEADER_HINT
                    || !endpoints.mayBeBehind(late.address, first.address)) {
                lateAttempts.remove(late);
                late.end();
            }
        }
        endpoints.succeeded(first.address);
        if (wasUp) {
            owner.linkDown();
        }
        if (current == first) {
            first.up = true;
            owner.linkUp();
        }
    }

    private void tryNextInParallel(Attempt attempt, String reason) {
        long now = loop.nanoTime();
        endpoints.failed(attempt.address, reason, now);
        LOG.debug("trying the next node in parallel with {}: {}", attempt.address, reason);
        current = null;
        lateAttempts.add(attempt);
        searchLog.notServed(now);
        continueSearch(attempt, null);
    }

    private void fail(Attempt attempt, String reason) {
        endpoints.failed(attempt.address, reason, loop.nanoTime());
        if (attempt.leads && attempt.node.isBroken()) {
            redials.leaderLost(loop.nanoTime());
        }
        if (lateAttempts.remove(attempt)) {
            attempt.end();
        } else {
            leave(attempt, reason, null);
        }
    }

    private void switchTo(Address successor) {
        Attempt replaced = current;
        if (replaced == null) {
            return;
        }
        String reason = "has been replaced as the leader";
        endpoints.failed(replaced.address, reason, loop.nanoTime());
        if (disconnect(replaced, reason)) {
            connectTo(successor, Reason.LEADER_HINT);
        }
    }

    /** Ends the attempt if it is the current one, and returns whether the search must resume. */
    private boolean disconnect(Attempt attempt, String reason) {
        if (current != attempt) {
            return false;
        }
        LOG.debug("leaving {}: {}", attempt.address, reason);
        current = null;
        attempt.end();
        searchLog.notServed(loop.nanoTime());
        if (attempt.wasStableLeader()) {
            backoff.reset();
        }
        if (attempt.up) {
            owner.linkDown();
        }
        return !closed && current == null && pause == null;
    }

    private void leave(Attempt attempt, String reason, @Nullable Address hint) {
        if (!disconnect(attempt, reason)) {
            return;
        }
        if (attempt.awaitsLeader && hint == null) {
            // The wait for a leader served as the pause before the next node.
            hintsInARow = 0;
            connectTo(
                    attempt.redialsNext ? endpoints.nextFront() : endpoints.next(),
                    Reason.ROUND_ROBIN);
        } else {
            continueSearch(attempt, hint);
        }
    }

    private void continueSearch(Attempt previous, @Nullable Address hint) {
        Address left = previous.address;
        if (hint != null && mayFollow(hint, left)) {
            hintsInARow++;
            connectTo(hint, Reason.LEADER_HINT);
            return;
        }
        if (front != null && endpoints.mayBeBehind(left, front)) {
            // The members may be reachable only through the load balancer, so return to it.
            connectTo(front, Reason.ROUND_ROBIN);
            return;
        }
        hintsInARow = 0;
        if (redials.isDue() && endpoints.isFront(left)) {
            pause(
                    redials.nextPauseNanos(),
                    () -> connectTo(endpoints.nextFront(), Reason.ROUND_ROBIN));
        } else if (previous.brokeWhileLeading()) {
            pause(backoff.nextNanos(), () -> connectTo(left, Reason.PREVIOUS_LEADER));
        } else if (previous.indicatesCrash()) {
            connectTo(endpoints.next(), Reason.AFTER_CRASH);
        } else {
            pause(backoff.nextNanos(), () -> connectTo(endpoints.next(), Reason.ROUND_ROBIN));
        }
    }

    private void pause(long nanos, Runnable next) {
        pause =
                loop.schedule(
                        () -> {
                            pause = null;
                            next.run();
                        },
                        nanos);
    }

    private boolean mayFollow(Address hint, Address from) {
        endpoints.learn(hint);
        return !hint.equals(from)
                && hintsInARow < MAX_HINTS_IN_A_ROW
                && lateAttempts.stream().noneMatch(late -> late.address.equals(hint))
                && !endpoints.failedWithin(hint, AVOID_FAILED_NANOS, loop.nanoTime());
    }

    /** One attempt to use a node as the leader. */
    private final class Attempt implements NodeConnection.Owner {
        private final Address address;
        private final Reason why;
        private final NodeConnection node = new NodeConnection(loop, settings, this);
        private Loop.Timer leaderTimer = Loop.Timer.NONE;
        private String nodeId = "";
        private boolean wasQuiet;
        private boolean up;
        private boolean awaitsLeader;
        private boolean redialsNext;
        private boolean credentialsChecked;
        private boolean leads;
        private long leadsSinceNanos;

        Attempt(Address address, Reason why) {
            this.address = address;
            this.why = why;
        }

        @Override
        public void greeted(String nodeId) {
            this.nodeId = nodeId;
            endpoints.identified(address, nodeId);
            use(this);
        }

        @Override
        public void quiet() {
            wasQuiet = true;
            successorWatch.leaderQuiet(address, nodeId);
        }

        @Override
        public void late(String reason) {
            tryNextInParallel(this, reason);
        }

        @Override
        public void failed(String reason) {
            fail(this, reason);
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
        public void leaderNamed(@Nullable Address leader, boolean isPush) {
            if (isPush && address.equals(leader)) {
                leadsAgain();
            } else if (isPush && leader != null && endpoints.mayBeBehind(leader, address)) {
                resendRequests();
            } else if (leader != null && mayFollow(leader, address)) {
                leave(this, "is not the leader", leader);
            } else if (!awaitsLeader) {
                planRedial(leader);
                waitForLeader();
            }
        }

        /**
         * Resends the requests, because the node may have announced itself under an address other
         * than the one this client used.
         */
        private void resendRequests() {
            if (!awaitsLeader) {
                suspend();
            }
            if (current == this) {
                leadsAgain();
            }
        }

        private void planRedial(@Nullable Address leader) {
            redials.stop();
            if (leader == null) {
                endpoints.forgetMisses();
            } else if (endpoints.mayBeBehind(leader, address)) {
                endpoints.missedLeader(address, leader);
                if (!endpoints.isPinned(address)) {
                    redials.leaderNamed(leader, loop.nanoTime());
                }
            }
            redialsNext = redials.isDue();
        }

        @Override
        public void membersNamed(List<Address> members) {
            endpoints.learnMembers(members, address);
        }

        private void leadsAgain() {
            if (awaitsLeader) {
                awaitsLeader = false;
                leaderTimer.cancel();
                up = true;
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
            credentialsChecked = false;
            node.dropCalls();
            if (up) {
                up = false;
                owner.linkDown();
            }
        }

        private long leaderTimeoutNanos() {
            if (redialsNext) {
                return redials.nextPauseNanos();
            }
            long pause = backoff.nextNanos();
            boolean expectsSuccessor =
                    leads || why == Reason.LEADER_HINT || why == Reason.AFTER_CRASH;
            return expectsSuccessor ? Math.max(pause, SUCCESSOR_TIMEOUT_NANOS) : pause;
        }

        void confirmLeader() {
            hintsInARow = 0;
            closeLate();
            redials.stop();
            endpoints.forgetMisses();
            if (!leads) {
                leads = true;
                leadsSinceNanos = loop.nanoTime();
                searchLog.leaderFound(leadsSinceNanos);
            }
        }

        boolean brokeWhileLeading() {
            return leads && !awaitsLeader && node.isBroken();
        }

        /** Whether the leader whose connection broke has not accepted a new one either. */
        boolean indicatesCrash() {
            return why == Reason.PREVIOUS_LEADER && !up && !awaitsLeader && node.isBroken();
        }

        boolean wasStableLeader() {
            return leads && loop.nanoTime() - leadsSinceNanos > STEADY_NANOS;
        }

        void end() {
            leaderTimer.cancel();
            node.close();
            if (wasQuiet) {
                successorWatch.stop();
            }
        }
    }
}
