package io.raftlock.client.internal.session;

import io.raftlock.client.LossReason;
import io.raftlock.client.SessionState;
import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.base.Durations;
import io.raftlock.client.internal.base.Loop;
import io.raftlock.client.internal.base.SupervisedLoop;
import io.raftlock.client.internal.bridge.ClientContext;
import io.raftlock.client.internal.bridge.ClientSettings;
import io.raftlock.client.internal.bridge.Errors;
import io.raftlock.client.internal.bridge.Platform;
import io.raftlock.client.internal.hold.Hold;
import io.raftlock.client.internal.link.LeaderLink;
import io.raftlock.client.internal.link.SupervisedTransport;
import io.raftlock.client.internal.request.AcquireCall;
import io.raftlock.client.internal.request.CommandCall;
import io.raftlock.client.internal.request.DescribeCalls;
import io.raftlock.client.internal.request.ReleaseCall;
import io.raftlock.connection.FailureText;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Keeps one session open while calls need one: opens it, attaches each new connection to it, sends
 * keep-alives, and gives it up when its lease runs out. Owned by the loop; any thread may read the
 * state.
 */
public final class SessionKeeper
        implements LeaderLink.Owner, ClientSession.Keeper, SessionOpener.Listener {
    private static final ClientLog LOG = new ClientLog(SessionKeeper.class);

    /** How long a client that was refused a session stays connected, in case it tries again. */
    private static final long REFUSED_LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientContext context;
    private final SupervisedLoop loop;
    private final SupervisedTransport transport;
    private final Owner owner;
    private final LeaderLink link;
    private final SessionEvents events;
    private final AsyncReleases asyncReleases;
    private final ConnectionWatch connectionWatch;
    private final SessionOpener opener;
    private final SessionCloser closer;
    private final DescribeCalls describeCalls;
    private final KeepAlives keepAlives;
    private final LeaseWatch leaseWatch;
    private volatile @Nullable ClientSession session;
    private volatile boolean closed;
    private volatile boolean hasLostSession;
    private Loop.Timer lingerTimer = Loop.Timer.NONE;

    /** The highest request number of all earlier sessions. */
    private long lastUsedNumber;

    /**
     * The session that is being ended, kept for {@link #restart} in case an internal failure
     * interrupts the work.
     */
    private @Nullable ClientSession endingSession;

    /**
     * Callbacks to the component that owns this keeper and routes acquires, and therefore needs to
     * know whether the cluster is available. Not to be confused with the owner of a lock.
     */
    public interface Owner {
        /**
         * Called when the client is <i>unserved</i>: it needs a leader and has none. May be called
         * repeatedly.
         */
        void unserved();

        /** Called when a leader serves the client, or the client needs none. */
        void served();

        /**
         * Called when the client has hung up, so that its next call must connect as a first call
         * does.
         */
        void disconnectedUntilNextCall();

        /** Called when a hold is lost, which its owner may not have noticed yet. */
        void holdLost(Hold hold);

        /**
         * Resubmits an acquire that had not been sent when its session was lost, so that it
         * continues in the next session.
         */
        void resubmit(AcquireCall call);

        /**
         * Whether to open a session even though no call is waiting, in order to detect the end of
         * an outage.
         */
        boolean needsSession();
    }

    public SessionKeeper(ClientContext context, Owner owner) {
        this(context, owner, new SessionEvents(context.callbacks()));
    }

    private SessionKeeper(ClientContext context, Owner owner, SessionEvents events) {
        ClientSettings settings = context.settings();
        Platform platform = context.platform();
        long silenceTimeoutNanos = silenceTimeoutNanos(settings.sessionTtl());
        this.context = context;
        this.owner = owner;
        loop = context.loop();
        this.events = events;
        transport = new SupervisedTransport(platform.transport(), loop.generation());
        asyncReleases = new AsyncReleases(loop, context.callbacks(), events);
        connectionWatch =
                new ConnectionWatch(
                        loop,
                        events,
                        context.metrics(),
                        silenceTimeoutNanos,
                        context.endpoints()::failures);
        link =
                new LeaderLink(
                        loop,
                        transport,
                        context.endpoints(),
                        platform.random(),
                        new LeaderLink.Settings(
                                settings.login(),
                                silenceTimeoutNanos,
                                KeepAlives.periodNanosFor(settings.sessionTtl().toNanos()),
                                LeaderLink.DEAD_NANOS,
                                context.cluster()),
                        this);
        opener = new SessionOpener(context, link, this);
        closer = new SessionCloser(loop, link, platform.random(), settings.sessionTtl());
        describeCalls = new DescribeCalls(loop, link);
        keepAlives =
                new KeepAlives(
                        loop,
                        link,
                        this,
                        new LongWaits(loop, settings.longWaitThreshold(), describeCalls));
        leaseWatch =
                new LeaseWatch(
                        loop,
                        link,
                        connectionWatch,
                        keepAlives,
                        current -> lost(current, LossReason.LEASE_RAN_OUT));
    }

    /**
     * Discards all state after an internal failure, and returns the replacement keeper. The session
     * is left to expire, because closing it would pass its locks on before their holders have
     * stopped.
     */
    public SessionKeeper restart() {
        asyncReleases.dropDeferred();
        ClientSession lastSession = endingSession == null ? session : endingSession;
        if (lastSession != null) {
            lastUsedNumber = lastSession.abandon();
            if (!closed && lastSession.id().isPresent()) {
                hasLostSession = true;
                events.lost(lastSession.leaseEnd());
            }
        }
        session = null;
        endingSession = null;
        transport.reset();
        context.metrics().connected(false);
        SessionKeeper next = new SessionKeeper(context, owner, events);
        next.lastUsedNumber = lastUsedNumber;
        next.hasLostSession = hasLostSession;
        next.closed = closed;
        return next;
    }

    /** Returns how long a node may be silent before the client prefers another. */
    private static long silenceTimeoutNanos(Duration ttl) {
        long minNanos = TimeUnit.MILLISECONDS.toNanos(500);
        long maxNanos = TimeUnit.SECONDS.toNanos(2);
        return Math.max(minNanos, Math.min(maxNanos, ttl.toNanos() / 6));
    }

    /** Returns the dispatcher of session events. Any thread. */
    public SessionEvents events() {
        return events;
    }

    /** Returns the outstanding async releases. Any thread. */
    public AsyncReleases asyncReleases() {
        return asyncReleases;
    }

    /** Returns the current session, or null. Any thread. */
    public @Nullable ClientSession session() {
        return session;
    }

    /** Returns the session's state by the local clock. Any thread. */
    public SessionState state() {
        ClientSession current = session;
        if (closed) {
            return SessionState.CLOSED;
        }
        if (current == null) {
            return hasLostSession ? SessionState.LOST : SessionState.NONE;
        }
        if (current.id().isEmpty()) {
            return SessionState.OPENING;
        }
        long nowNanos = loop.nanoTime();
        if (!current.isLeaseLive(nowNanos)) {
            return SessionState.LOST;
        }
        return current.suspectInNanos(nowNanos) == 0 ? SessionState.SUSPECT : SessionState.ACTIVE;
    }

    /**
     * Whether the client has been without a leader for too long to take that for an ordinary
     * failover, or cannot open a session after a restore. Any thread.
     */
    public boolean isInOutage() {
        return opener.isInRestoreGracePeriod()
                || connectionWatch.outageNanos()
                        >= Durations.nanos(context.settings().requestTimeout());
    }

    /**
     * Submits a command. This is allowed during a graceful close, because a holder's work may end
     * with a command.
     */
    public void command(CommandCall call) {
        if (closed) {
            call.promise().fail(Errors::closed);
        } else {
            liveSession().command(call);
        }
    }

    /** Sends a query about a lock. Queries do not need a session. */
    public void describe(DescribeCalls.DescribeCall<?> call) {
        if (closed) {
            call.promise().fail(Errors::closed);
        } else {
            if (!link.isUp()) {
                connectionWatch.serviceInterrupted();
            }
            describeCalls.start(call);
        }
    }

    public void giveUp(DescribeCalls.DescribeCall<?> call) {
        asyncReleases.giveUp(call);
        describeCalls.giveUp(call);
    }

    /**
     * Returns the session for a new call, replacing an expired one, and starts to connect. The
     * session may not be open yet.
     */
    public ClientSession liveSession() {
        ClientSession current = session;
        if (current != null && current.id().isPresent() && !current.isLeaseLive(loop.nanoTime())) {
            lost(current, LossReason.LEASE_RAN_OUT);
            current = session;
        }
        ClientSession liveSession = current == null ? newSession() : current;
        link.connect();
        return liveSession;
    }

    private ClientSession newSession() {

        ClientSession newSession =
                new ClientSession(context, link, lastUsedNumber, asyncReleases, this);
        session = newSession;
        lingerTimer.cancel();
        owner.unserved();
        connectionWatch.sessionNeeded();
        if (link.isUp()) {
            opener.start(newSession);
        }
        return newSession;
    }

    @Override
    public void linkUp() {
        closer.linkUp();
        describeCalls.linkUp();
        ClientSession current = session;
        if (current != null) {
            opener.start(current);
            keepAlives.linkUp(current);
        } else {
            owner.served();
            connectionWatch.probeForLeader(describeCalls::start);
        }
    }

    @Override
    public boolean hasLiveLease() {
        ClientSession current = session;
        return current != null && current.isLeaseLive(loop.nanoTime());
    }

    @Override
    public boolean hasSession() {
        return session != null;
    }

    @Override
    public void clusterReplaced() {
        ClientSession current = session;
        if (current != null && current.id().isPresent()) {
            lost(
                    current,
                    LossReason.SESSION_EXPIRED,
                    "another cluster has replaced the one that granted it");
        }
    }

    @Override
    public void linkStalled(boolean isStalled) {
        ClientSession current = session;
        if (isStalled) {
            connectionWatch.fellSilent();
            if (current != null) {
                owner.unserved();
            }
        } else if (current == null || current.isAttached()) {
            owner.served();
            connectionWatch.serviceRestored();
        }
    }

    @Override
    public void linkDown() {
        connectionWatch.serviceInterrupted();
        ClientSession current = session;
        if (current != null) {
            current.detached();
            owner.unserved();
        }
    }

    /**
     * Handles rejected credentials by failing all queries, and all calls that are waiting for a
     * session to open.
     *
     * <p>An open session is kept. If the client's user was removed, its lease runs out anyway. If
     * the node merely has outdated state, another node will confirm the session.
     */
    @Override
    public void denied(Response.Refused refused) {
        describeCalls.refused(refused);
        ClientSession current = session;
        if (current != null && current.id().isEmpty()) {
            refused(current, refused);
        }
    }

    @Override
    public void opened(ClientSession current, long ttlNanos) {
        keepAlives.start(current, ttlNanos);
        leaseWatch.start(current);
        attached(current);
    }

    @Override
    public void attached(ClientSession current) {
        owner.served();
        if (!current.isLeaseLive(loop.nanoTime())) {
            lost(current, LossReason.LEASE_RAN_OUT);
            return;
        }
        link.confirmLeader();
        connectionWatch.serviceRestored();
        current.attached(() -> keepAlives.poll(current));
        keepAlives.catchUp(current);
    }

    /** Fails all waiting calls, because the cluster has refused to open the session. */
    @Override
    public void refused(ClientSession current, Response.Refused refused) {
        LOG.debug("the cluster refused to open a session: {}", FailureText.of(refused));
        session = null;
        owner.served();
        connectionWatch.serviceRestored();
        current.end(LossReason.SESSION_EXPIRED, "", () -> Errors.clientRefused(refused))
                .unsent()
                .forEach(call -> call.fail(() -> Errors.clientRefused(refused)));
        lingerTimer = loop.schedule(this::disconnectIfUnused, REFUSED_LINGER_NANOS);
    }

    /**
     * Disconnects until the next call. Otherwise, leaked clients would fill the leader's port
     * despite their quota, and keep holders from reconnecting.
     */
    private void disconnectIfUnused() {
        if (session != null || closed) {
            return;
        }
        if (link.isUp() && closer.isIdle() && describeCalls.isIdle()) {
            link.stop();
            owner.disconnectedUntilNextCall();
            context.metrics().connected(false);
        } else {
            lingerTimer = loop.schedule(this::disconnectIfUnused, REFUSED_LINGER_NANOS);
        }
    }

    @Override
    public void expired(ClientSession current, Response.Refused refused) {
        link.confirmLeader();
        owner.served();
        connectionWatch.serviceRestored();
        lost(current, LossReason.SESSION_EXPIRED, refused.message());
    }

    @Override
    public void holdLost(Hold hold) {
        owner.holdLost(hold);
    }

    @Override
    public void queued(ClientSession current) {
        keepAlives.onAcquireQueued(current);
    }

    @Override
    public void confirmed(ClientSession current) {
        leaseWatch.confirmed(current);
    }

    private void lost(ClientSession current, LossReason reason) {
        lost(current, reason, "");
    }

    @Override
    public void lost(ClientSession current, LossReason reason, String explanation) {
        if (current != session || loop.generation().hasFailed()) {
            return;
        }
        LOG.warn("session {} is lost: {}", current, Errors.of(reason, explanation));
        hasLostSession = true;
        endingSession = current;
        session = null;
        stopTimers();
        ClientSession.Leftovers leftovers =
                current.end(reason, explanation, () -> Errors.sessionExpired(reason, explanation));
        lastUsedNumber = leftovers.lastNumber();
        leftovers.releases().forEach(release -> release.lost(reason));
        events.lost(reason);
        endingSession = null;
        if (reason == LossReason.LEASE_RAN_OUT) {
            closer.close(current, /* hasLeaseRunOut= */ true);
        } else if (reason == LossReason.SESSION_CLOSED) {
            closer.closeAfterWork(current, leftovers.holds());
        }

        leftovers.unsent().forEach(owner::resubmit);
        if (session == null && owner.needsSession()) {
            ClientSession _ = newSession();
        } else if (session == null && link.isUp()) {
            owner.served();
            connectionWatch.probeForLeader(describeCalls::start);
        }
    }

    /** Ends the open session, if any, as though its lease had expired. */
    public void giveUpLease() {
        ClientSession current = session;
        if (current != null && current.id().isPresent()) {
            lost(current, LossReason.LEASE_RAN_OUT);
        }
    }

    private void stopTimers() {
        keepAlives.stop();
        leaseWatch.stop();
    }

    @Override
    public void pushed(Response response) {
        ClientSession current = session;
        if (current == null) {
            return;
        }
        current.updates().pushed(response);
        if (response instanceof Response.Recall recall && recall.graceMillis() > 0) {
            // The recall may have been delayed in transit. Send a keep-alive, whose response shows
            // how much of the revocation grace period remains.
            keepAlives.poll(current);
        }
    }

    /**
     * Ends the session for good.
     *
     * @param mustExpire decides, once the holders have been told, whether the session is left to
     *     expire. Closing it would pass its locks on before they have stopped
     * @param onClosed runs if and when the cluster acknowledges the close, or at once if there is
     *     none
     */
    public void close(Predicate<ClientSession> mustExpire, Runnable onClosed) {
        closed = true;

        connectionWatch.close();
        describeCalls.end();

        owner.served();
        ClientSession current = session;
        endingSession = current;
        session = null;
        stopTimers();
        List<ReleaseCall> releases = List.of();
        if (current != null) {
            ClientSession.Leftovers leftovers =
                    current.end(LossReason.CLIENT_CLOSED, "", Errors::closed);
            leftovers.unsent().forEach(call -> call.fail(Errors::closed));
            if (mustExpire.test(current)) {
                leftovers.releases().forEach(ReleaseCall::unconfirmed);
            } else {
                releases = leftovers.releases();
                closer.close(current, /* hasLeaseRunOut= */ false);
            }
        }
        closer.finish(releases, onClosed);
    }

    /** Stops waiting for the cluster's acknowledgement, and closes the connection. */
    public void shutDown() {
        closer.abandon();
        link.close();
    }
}
