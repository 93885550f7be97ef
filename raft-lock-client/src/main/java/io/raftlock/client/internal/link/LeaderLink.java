package io.raftlock.client.internal.link;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.connection.ClusterGate;
import io.raftlock.connection.ClusterPin;
import io.raftlock.connection.RequestWindow;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Carries a client's requests to the leader, directly or through a node that relays them. Owned by
 * the loop.
 *
 * <p>The link keeps two answering connections to different nodes, and sends on one. It moves when
 * the used one ends, when another knows of a later leader, when the used one is silent and another
 * has answered since, and when it can stop being relayed. Silence starts another connection, and
 * closes nothing. After every event, {@link #review} applies this rule to the current state.
 *
 * <p>After a move, requests on the former connection get no answer: the owner is told, and sends
 * them again. The exception is a request that is not {@linkplain Request#isSafeToRepeat safe to
 * repeat}: it always gets an answer, at worst {@link Response.Unknown}.
 */
public final class LeaderLink {
    /** After this long, an answer could no longer save a lease of the default length. */
    public static final long DEAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final ClientLog LOG = new ClientLog(LeaderLink.class);

    /** The longest pause between two moves for silence, in keep-alive periods. */
    private static final int MAX_MOVE_PAUSE_PERIODS = 4;

    private final Endpoints endpoints;
    private final Owner owner;
    private final Settings settings;
    private final Alarm alarm;
    private final ClusterGate gate;
    private final ConnectionPool pool;
    private final Dialer dialer;
    private final SearchLog searchLog;
    private final CredentialsCheck credentialsCheck;

    private @Nullable NodeConnection used;
    private long moves;
    private long usedSinceNanos;
    private boolean isConfirmed;
    private boolean hasCheckedCredentials;
    private boolean isStalled;

    /** Whether there is no used connection, or it is late, and when that last began or ended. */
    private boolean isTroubled;

    private long troubleChangedNanos;

    /** When silence last caused a move, and the pause that must follow it. */
    private long silenceMoveNanos;

    private long movePauseNanos;

    private boolean isActive;
    private boolean isClosed;

    /**
     * The settings for connections to nodes.
     *
     * @param login the credentials, if any
     * @param silenceNanos how long a node may leave a request unanswered before another is
     *     preferred
     * @param periodNanos the time between two keep-alives
     * @param deadNanos after how long a connection that leaves a request unanswered is closed
     * @param cluster the cluster that the nodes must belong to
     */
    public record Settings(
            @Nullable Login login,
            long silenceNanos,
            long periodNanos,
            long deadNanos,
            ClusterPin cluster) {}

    /** The owner of the link. The defaults are those of one without a session. */
    public interface Owner {
        /** Called when a node is ready for requests. It may still turn out not to serve them. */
        void linkUp();

        /** Called when the connection is given up, along with all unanswered requests. */
        default void linkDown() {}

        /** Called when the used connection falls silent, and when it answers again. */
        default void linkStalled(boolean isStalled) {}

        /** Called when the leader rejects this client's credentials. The search continues. */
        void denied(Response.Refused refused);

        /** Called when the node sends a message that is not the response to a request. */
        default void pushed(Response response) {}

        /** Called when another cluster has replaced the client's, so that its locks are void. */
        default void clusterReplaced() {}

        /** Whether the client has a session, or is opening one. */
        default boolean hasSession() {
            return false;
        }

        /** Whether the client may still hold locks. */
        default boolean hasLiveLease() {
            return false;
        }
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
        this.endpoints = endpoints;
        this.owner = owner;
        this.settings = settings;
        searchLog = new SearchLog(endpoints);
        credentialsCheck = new CredentialsCheck(settings.login());
        alarm = new Alarm(loop, this::review);
        Events events = new Events();
        gate =
                new ClusterGate(
                        settings.cluster(), new ClusterProbes(loop, transport, endpoints), events);
        NodeConnection.Context context =
                new NodeConnection.Context(alarm, transport, endpoints, settings, gate, events);
        pool = new ConnectionPool(context);
        dialer = new Dialer(context, pool, random);
        silenceMoveNanos = loop.nanoTime();
    }

    /** Starts searching for the leader, unless already connected or searching. */
    public void connect() {
        if (!isClosed && pool.isEmpty()) {
            isActive = true;
            review();
        }
    }

    public boolean isUp() {
        return used != null;
    }

    /** Returns the term of the leader that the used connection leads to, or 0. */
    public long term() {
        return used == null ? 0 : used.offer().term();
    }

    /** Whether the used connection has proved to reach the leader, and is not silent. */
    public boolean hasLeader() {
        return used != null && isConfirmed && !isStalled;
    }

    /** Whether the search has shown that no leader will serve this client right away. */
    public boolean isClusterUnavailable() {
        return !hasLeader() && endpoints.areUnavailable();
    }

    /** Sends a request on the used connection. Requires {@link #isUp}. */
    public void send(Request request, ResponseHandler handler) {
        if (used == null) {
            throw new IllegalStateException("no connection");
        }
        used.send(request, handler);
    }

    /** Dials the leader now if the link is relayed, rather than after a pause. */
    public void dialLeader() {
        dialer.dialLeaders(used);
    }

    /** Whether the link is relayed, and may be about to reach the leader itself. */
    public boolean isAboutToMove() {
        return used != null
                && used.offer().kind() == Offer.Kind.RELAYS
                && pool.dials().anyMatch(dial -> !dial.isLate());
    }

    /** Returns a window that delays a keep-alive by at most half its period, and at most 1 s. */
    public RequestWindow newWindow() {
        return new RequestWindow(
                RequestWindow.CLIENT_BYTES,
                Math.min(settings.periodNanos() / 2, TimeUnit.SECONDS.toNanos(1)));
    }

    /** Notes a response that only a leader can give. */
    public void confirmLeader() {
        if (used != null) {
            isConfirmed = true;
            endpoints.answers(used.address);
            searchLog.leaderFound(alarm.nowNanos());
            checkCredentials();
            alarm.ringBy(alarm.nowNanos());
        }
    }

    /** Finds out, once after each move, whether the leader ignores the credentials. */
    public void checkCredentials() {
        if (used != null && !hasCheckedCredentials) {
            hasCheckedCredentials = true;
            credentialsCheck.ask(used);
        }
    }

    /** Records that the leader is too busy for a request. Another node would not help. */
    public void busy(String reason) {
        if (used != null) {
            endpoints.setProblem(used.address, reason, true);
        }
    }

    /** As {@link #busy}, for a refusal that leaves the client without a session. */
    public void refused(String reason) {
        busy(reason);
        searchLog.recordFailure(alarm.nowNanos());
    }

    /** Treats a connection that answers to no avail as silent, unless it has just come into use. */
    public void doubt() {
        long now = alarm.nowNanos();
        if (used != null && now - usedSinceNanos > settings.silenceNanos()) {
            used.doubt();
            alarm.ringBy(now);
        }
    }

    public void close() {
        isClosed = true;
        gate.close();
        stop();
    }

    /** Drops all connections until the next {@link #connect}, without notifying the owner. */
    public void stop() {
        isActive = false;
        used = null;
        isStalled = false;
        alarm.cancel();
        pool.all().forEach(pool::close);
    }

    private void review() {
        for (NodeConnection connection : pool.all()) {
            if (connection.isDead()) {
                // This reviews the remaining ones.
                connection.fail(connection.delay());
                return;
            }
            if (connection.isReady() ? connection.isSilent() : connection.isLate()) {
                endpoints.setProblem(connection.address, connection.delay(), false);
            }
        }
        betterConnection().ifPresent(this::moveTo);
        if (!isActive) {
            return;
        }
        NodeConnection current = used;
        if (isTroubled != (current == null || current.isLate())) {
            isTroubled = !isTroubled;
            troubleChangedNanos = alarm.nowNanos();
        }
        if (current == null || isTroubled) {
            findAlternative(current);
        } else {
            keepSpare(current);
        }
        long pingNanos = isTroubled ? settings.silenceNanos() / 2 : settings.periodNanos();
        pool.others(current).forEach(other -> other.pingEvery(pingNanos));
        reportStall(current);
    }

    private Optional<NodeConnection> betterConnection() {
        NodeConnection current = used;
        if (current == null) {
            return pool.others(null).filter(other -> other.offer().serves()).findFirst();
        }
        return pool.others(current)
                .filter(other -> other.offer().serves() && !other.isLate())
                .filter(other -> other.supersedes(current) || isBetterWay(other, current))
                .findFirst();
    }

    /**
     * Whether the other connection is a better way to the same leader. A slow leader makes every
     * way to it silent, and each move resends all requests, so these moves are paced.
     */
    private boolean isBetterWay(NodeConnection other, NodeConnection current) {
        if (other.offer().term() < current.offer().term()) {
            return false;
        }
        boolean isBetter =
                current.isSilent()
                        ? isTroubled && other.hasAnsweredSince(troubleChangedNanos)
                        : other.offer().kind() == Offer.Kind.LEADS
                                && current.offer().kind() == Offer.Kind.RELAYS;
        return isBetter && alarm.hasPassed(silenceMoveNanos + movePauseNanos);
    }

    private void moveTo(NodeConnection next) {
        NodeConnection previous = used;
        boolean isSameLeader = previous != null && !next.supersedes(previous);
        boolean staysConfirmed = isSameLeader && hasLeader();
        long now = alarm.nowNanos();
        if (isSameLeader && previous != null && previous.isSilent()) {
            long periodNanos = settings.periodNanos();
            movePauseNanos =
                    now - silenceMoveNanos > 2 * movePauseNanos
                            ? periodNanos
                            : Math.min(2 * movePauseNanos, MAX_MOVE_PAUSE_PERIODS * periodNanos);
            silenceMoveNanos = now;
        }
        leave("found a better connection");
        if (isActive) {
            LOG.debug("using {}, which offers {}", next.address, next.offer());
            used = next;
            usedSinceNanos = now;
            isConfirmed = staysConfirmed;
            hasCheckedCredentials = false;
            dialer.restartBackground();
            next.use(++moves);
            owner.linkUp();
        }
    }

    private void leave(String reason) {
        NodeConnection previous = used;
        if (previous != null) {
            LOG.debug("leaving {}: {}", previous.address, reason);
            used = null;
            isStalled = false;
            previous.leave();
            owner.linkDown();
        }
    }

    private void findAlternative(@Nullable NodeConnection current) {
        boolean needsService = current == null || current.isSilent();
        if (needsService) {
            searchLog.recordFailure(alarm.nowNanos());
        }
        if (alarm.isLagging() && (!needsService || pool.others(current).findAny().isPresent())) {
            // The delay is probably this process's own, and handshakes would add to it.
            return;
        }
        dialer.dialLeaders(current);
        if (current == null
                || pool.others(current)
                        .noneMatch(
                                other ->
                                        !other.isLate()
                                                && (other.offer().serves() || !needsService))) {
            dialer.search(current);
        }
    }

    private void keepSpare(NodeConnection current) {
        boolean wantsSpare = owner.hasSession() && !endpoints.isSingleNode();
        // A leader that is often late must not cause a handshake each time.
        boolean isCalm = alarm.hasPassed(troubleChangedNanos + settings.periodNanos());
        if (isCalm) {
            pool.closeDuplicatesOf(current);
        }
        pool.trim(current, wantsSpare || !isCalm);
        if (!alarm.isLagging()) {
            dialer.improve(current, wantsSpare);
        }
    }

    private void reportStall(@Nullable NodeConnection current) {
        if (current != null && current == used && isStalled != current.isSilent()) {
            isStalled = !isStalled;
            if (isStalled) {
                endpoints.cannotServe(current.address);
            } else {
                endpoints.answers(current.address);
                searchLog.leaderFound(alarm.nowNanos());
            }
            owner.linkStalled(isStalled);
        }
    }

    /** Receives the events of the connections and the gate. */
    private final class Events implements NodeConnection.Owner, ClusterGate.Client {
        @Override
        public void changed() {
            review();
        }

        @Override
        public void withdrew(NodeConnection connection) {
            lose(connection, "it does not serve this client");
            alarm.ringBy(alarm.nowNanos());
        }

        @Override
        public void failed(NodeConnection connection, String reason) {
            pool.close(connection);
            endpoints.setProblem(connection.address, reason, false);
            if (connection == used && isConfirmed) {
                // The connection may merely have been reset.
                endpoints.prefer(connection.address);
            }
            if (connection.isReady() && alarm.nowNanos() - connection.openedNanos > DEAD_NANOS) {
                dialer.restartBackground();
            }
            if (used == null && connection.isReady() && pool.others(null).findAny().isEmpty()) {
                dialer.lostSpare();
            }
            lose(connection, reason);
            review();
        }

        private void lose(NodeConnection connection, String reason) {
            if (connection == used) {
                if (isConfirmed) {
                    dialer.lost(connection);
                }
                leave(reason);
            }
        }

        @Override
        public void denied(Response.Refused refused) {
            owner.denied(refused);
        }

        @Override
        public void pushed(NodeConnection connection, Response response) {
            // A grant on a former connection may have ended since. Keep-alives fetch it if not.
            if (connection == used
                    || !(response instanceof Response.Granted
                            || response instanceof Response.GrantedEarly)) {
                owner.pushed(response);
            }
        }

        @Override
        public boolean isServed() {
            return used != null && !isStalled;
        }

        @Override
        public boolean hasLiveLease() {
            return owner.hasLiveLease();
        }

        @Override
        public void clusterReplaced(boolean isFollowed) {
            if (isFollowed) {
                pool.others(null).forEach(pool::close);
                leave("its cluster has been replaced");
            }
            owner.clusterReplaced();
        }
    }
}
