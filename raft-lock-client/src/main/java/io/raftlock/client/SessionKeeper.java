package io.raftlock.client;

import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * Keeps one session open while calls need one: opens it, attaches each new connection to it, sends
 * keep-alives, and gives it up when its lease runs out. Owned by the loop; any thread may read the
 * state.
 */
final class SessionKeeper implements LeaderLink.Owner, ClientSession.Keeper, SessionOpener.Owner {
    private static final Logger LOG = LoggerFactory.getLogger(SessionKeeper.class);

    private final Loop loop;
    private final LeaderLink link;
    private final Callbacks callbacks;
    private final SessionEvents events;
    private final ConnectionWatch connection;
    private final LongWaits longWaits;
    private final RandomGenerator random;
    private final SecureRandom secrets = new SecureRandom();
    private final SessionOpener opener;
    private final SessionCloser closer;
    private final DescribeCalls describeCalls;
    private final KeepAliveTimer keepAliveTimer;
    private final LeaseWatch leaseWatch;
    private final Outage outage;
    private final LocalHolds localHolds;
    private final List<ReleaseCall> releasesAtClose = new ArrayList<>();
    private volatile @Nullable ClientSession session;
    private volatile boolean closed;
    private volatile boolean hasLostSession;

    /** The highest request number of all earlier sessions. */
    private long usedNumbers;

    /** Nothing new is taken on, though the session is still open. */
    private boolean isDraining;

    /** Take-ups are served while draining, until the client begins to close. */
    private boolean refusesTakeUps;

    /** See {@link RaftLockClient#delayCloseUntil}. Any thread. */
    private final AtomicInteger unfinishedWork = new AtomicInteger();

    private Runnable whenClosed = () -> {};

    SessionKeeper(
            Loop loop,
            LinkFactory links,
            Callbacks callbacks,
            Watches watches,
            SessionOpener.Settings settings,
            RandomGenerator random) {
        this.loop = loop;
        this.callbacks = callbacks;
        this.events = watches.events;
        this.connection = watches.connection;
        this.outage = watches.outage;
        this.longWaits = watches.longWaits;
        this.localHolds = new LocalHolds(loop, callbacks, this::submit);
        this.random = random;
        this.link = links.create(this);
        this.opener = new SessionOpener(loop, link, settings, random, this);
        this.closer = new SessionCloser(loop, link, random, this::checkClosed);
        this.describeCalls = new DescribeCalls(loop, link);
        this.keepAliveTimer = new KeepAliveTimer(loop, this::keepAlive);
        this.leaseWatch =
                new LeaseWatch(
                        loop,
                        link,
                        connection,
                        keepAliveTimer,
                        current -> lost(current, LossReason.LEASE_RAN_OUT));
    }

    /** What watches the session and its connection. */
    record Watches(
            SessionEvents events, ConnectionWatch connection, Outage outage, LongWaits longWaits) {}

    /** Creates the link for its owner. */
    interface LinkFactory {
        LeaderLink create(LeaderLink.Owner owner);
    }

    /** Any thread. */
    @Nullable ClientSession session() {
        return session;
    }

    /** Any thread. */
    SessionState state() {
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
        long nanos = loop.nanoTime();
        if (!current.isLeaseLive(nanos)) {
            return SessionState.LOST;
        }
        return current.suspectInNanos(nanos) == 0 ? SessionState.SUSPECT : SessionState.ACTIVE;
    }

    /** Returns a hold for the call if its lock has stayed with this client, or null. Any thread. */
    @Nullable Hold takeCached(AcquireCall call) {
        ClientSession current = session;
        return current == null ? null : current.cache().take(call);
    }

    void acquire(AcquireCall call) {
        if (closed || (isDraining && !isServedWhileDraining(call))) {
            call.fail(Messages::closed);
        } else if (!call.promise().isSettled()) {
            call.startTimer(loop, () -> giveUp(call));
            submit(call);
        }
    }

    private void submit(AcquireCall call) {
        if (call.promise().isSettled() || localHolds.await(call)) {
            return;
        }
        ClientSession current = liveSession();
        // Also for a call that is refused: the next one may be served then.
        link.connect();
        if (current.cache().serve(call)) {
            return;
        }
        if (outage.isLocal(call)) {
            submitLocally(current, call);
        } else if (!outage.refuse(call)) {
            current.acquire(call);
        }
    }

    /**
     * Grants the lock here, unless another owner in this client has it, may get it or relies on it.
     */
    private void submitLocally(ClientSession current, AcquireCall call) {
        if (current.isUsing(call.name()) || localHolds.isReliedOn(call.name())) {
            boolean unused = outage.fail(call);
        } else {
            localHolds.grant(call);
        }
    }

    /** The outage is known: calls that do not wait for its end are refused or served here. */
    private void outageKnown() {
        failWaiting(outage::refuse);
        ClientSession current = session;
        if (current == null) {
            return;
        }
        List<AcquireCall> local = current.waitingCalls().stream().filter(outage::isLocal).toList();
        // What the cluster has received, it may still grant.
        local.stream().filter(AcquireCall::wasSent).forEach(outage::fail);
        local.forEach(current::giveUp);
        local.stream().filter(call -> !call.wasSent()).forEach(this::submit);
    }

    /**
     * @param fail fails a call if it should, and returns whether it did
     */
    private void failWaiting(Predicate<AcquireCall> fail) {
        ClientSession current = session;
        if (current != null) {
            current.waitingCalls().stream().filter(fail).forEach(this::giveUp);
        }
        localHolds.waiting().stream().filter(fail).forEach(this::giveUp);
    }

    void giveUp(AcquireCall call) {
        call.cancelTimer();
        localHolds.giveUp(call);
        ClientSession in = call.session();
        if (in != null) {
            in.giveUp(call);
        }
    }

    void release(ReleaseCall call) {
        call.hold().lender().release(call);
    }

    void extend(ExtendCall call) {
        call.hold().lender().extend(call);
    }

    /** Also while the client waits for its holders: their work may end with a command. */
    void command(CommandCall call) {
        if (closed) {
            call.promise().fail(Messages::closed);
        } else {
            liveSession().command(call);
            link.connect();
        }
    }

    /** Returns false if the command was sent. */
    boolean withdraw(CommandCall call) {
        ClientSession in = call.session();
        return in == null || in.withdraw(call);
    }

    /** Asks about a lock, which needs no session. */
    void describe(DescribeCalls.DescribeCall<?> call) {
        if (closed) {
            call.promise().fail(Messages::closed);
        } else {
            if (!link.isUp()) {
                connection.interrupted();
            }
            describeCalls.start(call);
        }
    }

    void giveUp(DescribeCalls.DescribeCall<?> call) {
        describeCalls.giveUp(call);
    }

    private ClientSession liveSession() {
        ClientSession current = session;
        if (current != null && current.id().isPresent() && !current.isLeaseLive(loop.nanoTime())) {
            lost(current, LossReason.LEASE_RAN_OUT);
            current = session;
        }
        return current == null ? newSession() : current;
    }

    private ClientSession newSession() {
        SessionSecret secret = new SessionSecret(secrets.nextLong(), secrets.nextLong());
        ClientSession created =
                new ClientSession(loop, link, callbacks, secret, random, usedNumbers, this);
        session = created;
        outage.begin(this::outageKnown);
        connection.interrupted();
        if (link.isUp()) {
            opener.start(created);
        }
        return created;
    }

    @Override
    public void linkUp() {
        closer.linkUp();
        describeCalls.linkUp();
        ClientSession current = session;
        if (current != null) {
            opener.start(current);
        } else {
            outage.end();
            connection.askForLeader(describeCalls::start);
        }
    }

    @Override
    public void linkDown() {
        connection.interrupted();
        ClientSession current = session;
        if (current != null) {
            current.detached();
            outage.begin(this::outageKnown);
        }
    }

    /**
     * Fails all calls that wait for a first answer. A session that is open stays: if its user was
     * withdrawn, it has ended, and if the node is behind, another one confirms it.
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
        keepAliveTimer.start(current, ttlNanos);
        leaseWatch.start(current);
        attached(current);
    }

    @Override
    public void attached(ClientSession current) {
        outage.end();
        if (!current.isLeaseLive(loop.nanoTime())) {
            lost(current, LossReason.LEASE_RAN_OUT);
            return;
        }
        link.confirmLeader();
        connection.served();
        current.attached();
        keepAlive(current);
    }

    /** Fails all waiting calls. */
    @Override
    public void refused(ClientSession current, Response.Refused refused) {
        LOG.debug("the cluster refused to open a session: {}", Messages.of(refused));
        session = null;
        outage.end();
        connection.served();
        current.end(LossReason.SESSION_EXPIRED, "", () -> Messages.sessionRefused(refused))
                .unsent()
                .forEach(call -> call.fail(() -> Messages.sessionRefused(refused)));
    }

    @Override
    public void expired(ClientSession current, Response.Refused refused) {
        outage.end();
        connection.served();
        lost(current, LossReason.SESSION_EXPIRED, refused.message());
    }

    @Override
    public void holdLost(Hold hold) {
        localHolds.remember(hold);
    }

    @Override
    public void queued(ClientSession current) {
        keepAliveTimer.queued(current);
    }

    private void keepAlive(ClientSession current) {
        SessionId id = current.id().orElse(null);
        if (id != null && current.isAttached()) {
            link.send(
                    new Request.KeepAlive(id, current.nextPending()),
                    (response, sent) -> keepAliveAnswered(current, response, sent));
        }
    }

    private void keepAliveAnswered(ClientSession current, Response response, long sentNanos) {
        if (response instanceof Response.KeptAlive kept) {
            current.keptAlive(kept, sentNanos);
            current.id()
                    .ifPresent(
                            id ->
                                    longWaits.check(
                                            id, current.waitingCalls(), describeCalls::start));
        } else if (response instanceof Response.Refused refused
                && refused.code() == ErrorCode.SESSION_EXPIRED) {
            lost(current, LossReason.SESSION_EXPIRED, refused.message());
        }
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
        if (current != session) {
            return;
        }
        LOG.warn("session {} is lost: {}", current, Messages.of(reason, explanation));
        hasLostSession = true;
        session = null;
        stopTimers();
        ClientSession.Leftovers leftovers =
                current.end(
                        reason,
                        explanation,
                        () -> new SessionExpiredException(reason, explanation));
        usedNumbers = leftovers.lastNumber();
        leftovers.releases().forEach(release -> release.lost(reason));
        events.lost(reason);
        if (reason == LossReason.LEASE_RAN_OUT) {
            closer.close(current);
        }
        // They have lost nothing, and continue in a new session.
        leftovers.unsent().forEach(this::submit);
        if (session == null && outage.hasRefused() && !isDraining) {
            ClientSession unused = newSession();
        } else if (session == null && link.isUp()) {
            outage.end();
            connection.askForLeader(describeCalls::start);
        }
    }

    private void stopTimers() {
        keepAliveTimer.stop();
        leaseWatch.stop();
    }

    @Override
    public void pushed(Response response) {
        ClientSession current = session;
        if (current == null) {
            return;
        }
        if (response instanceof Response.Granted granted) {
            current.pushed(granted.grant());
        } else if (response instanceof Response.Recall recall) {
            current.recalled(recall, loop.nanoTime());
            if (recall.graceMillis() > 0) {
                // The push may have been long on its way: the answer tells what is left.
                keepAlive(current);
            }
        } else if (response instanceof Response.WaitRefused refused) {
            current.waitRefused(refused);
        } else if (response instanceof Response.HoldEnded ended) {
            current.holdEnded(ended.number(), LossReason.of(ended.reason()));
        } else if (response instanceof Response.SessionEnded ended
                && current.id().filter(ended.session()::equals).isPresent()) {
            lost(current, LossReason.of(ended.reason()));
        }
    }

    /** Any thread. */
    void delayCloseUntil(CompletionStage<?> work) {
        unfinishedWork.incrementAndGet();
        CompletionStage<?> unused =
                work.whenComplete((result, failure) -> unfinishedWork.decrementAndGet());
    }

    private boolean isServedWhileDraining(AcquireCall call) {
        return call.isTakeUp() && !refusesTakeUps && unfinishedWork.get() > 0;
    }

    /** Refuses all further acquires, and fails those that wait. */
    void drain() {
        isDraining = true;
        failWaiting(call -> !isServedWhileDraining(call) && call.fail(Messages::closed));
        ClientSession current = session;
        if (current != null) {
            current.cache().evictAll();
        }
    }

    /**
     * Refuses all further acquires, and cancels take-ups that are under way: the end of the session
     * would release what they took, whereas a cancel restores the reservation.
     *
     * @return whether such a cancel waits for its answer
     */
    boolean cancelTakeUps() {
        refusesTakeUps = true;
        isDraining = true;
        ClientSession current = session;
        if (current == null) {
            return false;
        }
        current.cancelTakeUps();
        return current.isCancellingTakeUp();
    }

    /** Whether nothing is held and no release or command is under way. */
    boolean isIdle() {
        ClientSession current = session;
        return unfinishedWork.get() == 0
                && localHolds.isIdle()
                && (current == null || current.isIdle());
    }

    /**
     * Ends the session for good.
     *
     * @param afterwards runs once the cluster has acknowledged that, if it does
     */
    void close(Runnable afterwards) {
        closed = true;
        whenClosed = afterwards;
        connection.close();
        describeCalls.end();
        localHolds.close();
        outage.end();
        ClientSession current = session;
        session = null;
        stopTimers();
        if (current != null) {
            ClientSession.Leftovers leftovers =
                    current.end(LossReason.CLIENT_CLOSED, "", Messages::closed);
            leftovers.unsent().forEach(call -> call.fail(Messages::closed));
            releasesAtClose.addAll(leftovers.releases());
            closer.close(current);
        }
        checkClosed();
    }

    /** Gives up closing: releases that were not acknowledged stay unknown. */
    void shutDown() {
        releasesAtClose.forEach(
                release ->
                        release.promise()
                                .fail(() -> Messages.releaseUnconfirmed(release.hold().name())));
        link.close();
    }

    private void checkClosed() {
        if (closed && closer.isDone()) {
            releasesAtClose.forEach(release -> release.promise().complete(release.hold()));
            releasesAtClose.clear();
            whenClosed.run();
        }
    }
}
