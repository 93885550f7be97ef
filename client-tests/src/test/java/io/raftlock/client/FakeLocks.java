package io.raftlock.client;

import io.raftlock.client.internal.base.Loop;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.EndReason;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** What the nodes of a {@link FakeCluster} replicate: sessions, locks, answers. All on the loop. */
final class FakeLocks {
    final Map<SessionId, Session> sessions =
            new TreeMap<>((a, b) -> Long.compare(a.value(), b.value()));

    private final Loop loop;
    private final long startNanos;
    private final List<String> violations;
    private final BiConsumer<Session, Response> push;
    private final Map<LockName, Lock> locks = new HashMap<>();

    /** Permits of semaphores that were resized. */
    private final Map<LockName, Integer> limits = new HashMap<>();

    /** What remains of the counts of latches. */
    private final Map<LockName, Integer> counts = new HashMap<>();

    private long index = 100;

    /** How many come with a cached lock for which nobody waits. */
    int spareTokens = 4_095;

    static final class Session {
        final SessionId id;
        final SessionSecret secret;
        final long ttlMillis;
        final Map<Long, String> asked = new TreeMap<>();
        final TreeMap<Long, Response> answers = new TreeMap<>();
        long answeredUpTo;
        long lastSeenNanos;
        FakeCluster.FakeConnection connection;

        Session(SessionId id, SessionSecret secret, long ttlMillis) {
            this.id = id;
            this.secret = secret;
            this.ttlMillis = ttlMillis;
        }
    }

    /** A lock of any kind: a mutex has one permit, and a writer takes all of them. */
    private final class Lock {
        final LockName name;
        final List<Hold> holds = new ArrayList<>();
        final Deque<Waiter> queue = new ArrayDeque<>();

        Lock(LockName name) {
            this.name = name;
        }

        /** Whether the owner has a hold of its own, as a reader that wants to write does. */
        boolean isHeldByOwner(Waiter of) {
            return holds.stream().anyMatch(hold -> !hold.isCached() && hold.waiter.isOwner(of));
        }

        boolean fits(Waiter next) {
            boolean sharesWithItself = next.mode().kind() == LockMode.Kind.READ_WRITE;
            int taken =
                    holds.stream()
                            .filter(hold -> !sharesWithItself || !hold.waiter.isOwner(next))
                            .mapToInt(hold -> hold.waiter.mode().permits())
                            .sum();
            if (next.mode().kind() == LockMode.Kind.LATCH) {
                return counts.getOrDefault(name, next.mode().limit()) == 0;
            }
            return taken + next.mode().permits() <= limits.getOrDefault(name, next.mode().limit());
        }

        ErrorCode objectionTo(Waiter next) {
            LockMode mode = next.mode();
            LockMode own = holds.isEmpty() ? mode : holds.get(0).waiter.mode();
            if (mode.kind() != own.kind() || mode.limit() != own.limit()) {
                return ErrorCode.WRONG_KIND;
            }
            boolean again =
                    queue.stream().anyMatch(next::isOwner)
                            || holds.stream()
                                    .anyMatch(
                                            hold ->
                                                    !hold.isCached()
                                                            && hold.waiter.isOwner(next)
                                                            && (mode.kind()
                                                                            != LockMode.Kind
                                                                                    .READ_WRITE
                                                                    || hold.waiter
                                                                            .mode()
                                                                            .equals(mode)));
            if (again) {
                return ErrorCode.ALREADY_HELD;
            }
            return isHeldByOwner(next) && queue.stream().anyMatch(this::isHeldByOwner)
                    ? ErrorCode.UPGRADE_NOT_ALLOWED
                    : null;
        }
    }

    private static final class Hold {
        final Waiter waiter;
        final long token;
        long deadlineMillis;
        long lastSpare;
        boolean isRecalled;

        Hold(Waiter waiter, long token, long deadlineMillis) {
            this.waiter = waiter;
            this.token = token;
            this.deadlineMillis = deadlineMillis;
        }

        boolean isCached() {
            return lastSpare > token;
        }

        Response.Recall toRecall() {
            return new Response.Recall(waiter.acquire.number(), token, 0, "");
        }

        Response.Grant toGrant() {
            return new Response.Grant(waiter.acquire.number(), token, deadlineMillis);
        }
    }

    private record Waiter(Session session, Request.Acquire acquire) {
        boolean isOwner(Waiter other) {
            return session == other.session
                    && acquire.lock().owner() == other.acquire.lock().owner();
        }

        LockMode mode() {
            return acquire.lock().mode();
        }

        boolean isOf(Session of, long number) {
            return session == of && acquire.number() == number;
        }
    }

    /**
     * @param push tells a session's client of what it did not ask
     */
    FakeLocks(Loop loop, List<String> violations, BiConsumer<Session, Response> push) {
        this.loop = loop;
        this.startNanos = loop.nanoTime();
        this.violations = violations;
        this.push = push;
    }

    // What tests ask and do.

    boolean isHeld(String name) {
        return locks.containsKey(new LockName(name));
    }

    /** Tells whether that session holds the lock. */
    boolean isHeldBy(SessionId id, String name) {
        Lock lock = locks.get(new LockName(name));
        return lock != null
                && lock.holds.stream().anyMatch(hold -> hold.waiter.session.id.equals(id));
    }

    int waiters(String name) {
        Lock lock = locks.get(new LockName(name));
        return lock == null ? 0 : lock.queue.size();
    }

    /** Names that nobody holds are not kept. */
    private Lock lock(LockName name) {
        return locks.computeIfAbsent(name, Lock::new);
    }

    /** A stranger takes the lock, or gets in line for it, in a session that lives for ever. */
    void strangerLocks(String name) {
        SessionId id = new SessionId(++index);
        Session stranger = new Session(id, new SessionSecret(0, index), Long.MAX_VALUE / 2_000_000);
        sessions.put(id, stranger);
        stranger.lastSeenNanos = loop.nanoTime();
        Request.Acquire acquire =
                new Request.Acquire(
                        id, 1, 0, true, new LockRequest(new LockName(name), 1, 0, "stranger"));
        Lock lock = lock(acquire.lock().name());
        recall(lock);
        lock.queue.add(new Waiter(stranger, acquire));
        grantNext(lock);
    }

    /** Whoever holds the lock releases it. */
    void strangerUnlocks(String name) {
        Lock lock = locks.get(new LockName(name));
        free(lock, List.copyOf(lock.holds));
    }

    void expire(SessionId id) {
        end(sessions.get(id), EndReason.SESSION_EXPIRED);
    }

    /** Forgets everything, as if all disks were replaced. Numbers start again, too. */
    void wipe() {
        sessions.clear();
        locks.clear();
        index = 100;
    }

    // Time.

    long clockMillis() {
        return 1_000 + TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - startNanos);
    }

    /** A new leader gives every session its whole time again. */
    void renewAll() {
        sessions.values().forEach(session -> session.lastSeenNanos = loop.nanoTime());
    }

    void tick() {
        endOldHolds();
        expireSilent();
    }

    private void expireSilent() {
        for (Session session : new ArrayList<>(sessions.values())) {
            long silent = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - session.lastSeenNanos);
            if (silent > session.ttlMillis) {
                end(session, EndReason.SESSION_EXPIRED);
            }
        }
    }

    private void endOldHolds() {
        for (Lock lock : new ArrayList<>(locks.values())) {
            List<Hold> over =
                    lock.holds.stream()
                            .filter(hold -> hold.deadlineMillis != 0)
                            .filter(hold -> clockMillis() >= hold.deadlineMillis)
                            .toList();
            for (Hold hold : over) {
                push.accept(
                        hold.waiter.session,
                        new Response.HoldEnded(
                                hold.waiter.acquire.number(),
                                hold.token,
                                EndReason.MAX_HOLD_REACHED));
            }
            free(lock, over);
        }
    }

    // Sessions.

    Response open(FakeCluster.FakeConnection from, Request.OpenSession open) {
        Session session =
                sessions.values().stream()
                        .filter(each -> each.secret.equals(open.secret()))
                        .findFirst()
                        .orElseGet(() -> newSession(open));
        sessions.put(session.id, session);
        session.connection = from;
        session.lastSeenNanos = loop.nanoTime();
        return new Response.SessionOpened(session.id, session.ttlMillis);
    }

    private Session newSession(Request.OpenSession open) {
        return new Session(new SessionId(++index), open.secret(), open.ttlMillis());
    }

    Response attach(FakeCluster.FakeConnection from, Request.Attach attach) {
        Session session = sessions.get(attach.session());
        if (session == null) {
            return refused(ErrorCode.SESSION_EXPIRED);
        }
        if (!session.secret.equals(attach.secret())) {
            return refused(ErrorCode.DENIED);
        }
        session.connection = from;
        return new Response.Attached(session.id);
    }

    Response close(Request.CloseSession close) {
        Session session = sessions.get(close.session());
        if (session != null && !session.secret.equals(close.secret())) {
            return refused(ErrorCode.DENIED);
        }
        if (session != null) {
            session.connection = null;
            end(session, EndReason.SESSION_CLOSED);
        }
        return new Response.SessionClosed();
    }

    private void end(Session session, EndReason reason) {
        sessions.remove(session.id);
        push.accept(session, new Response.SessionEnded(session.id, reason));
        for (Lock lock : new ArrayList<>(locks.values())) {
            lock.queue.removeIf(waiter -> waiter.session == session);
            free(lock, lock.holds.stream().filter(hold -> hold.waiter.session == session).toList());
        }
    }

    // Requests that take effect once.

    Response once(Session session, Request.Numbered request) {
        long number = request.number();
        if (number <= session.answeredUpTo) {
            violations.add("asked again what it had the answer of: " + request);
            return refused(ErrorCode.ALREADY_COMPLETED);
        }
        if (request.answeredUpTo() >= number || request.answeredUpTo() < 0) {
            violations.add("answeredUpTo is not below the number: " + request);
        }
        session.answeredUpTo = Math.max(session.answeredUpTo, request.answeredUpTo());
        session.answers.headMap(session.answeredUpTo, true).clear();
        // A retry may know more answers than the first try did.
        String content = request.toString().replaceFirst("answeredUpTo=\\d+", "");
        String first = session.asked.putIfAbsent(number, content);
        if (first != null && !first.equals(content)) {
            violations.add("another request under a used number: " + request + " after " + first);
        }
        if (session.answers.size() > 8_192) {
            violations.add("too many unanswered");
        }
        Response earlier = session.answers.get(number);
        if (earlier != null) {
            return earlier;
        }
        Response answer = perform(session, request);
        session.answers.put(number, answer);
        return answer;
    }

    private Response perform(Session session, Request.Numbered request) {
        if (request instanceof Request.Acquire acquire) {
            return acquire(session, acquire);
        } else if (request instanceof Request.Release release) {
            return release(session, release);
        } else if (request instanceof Request.ExtendHold extend) {
            return extend(session, extend);
        } else if (request instanceof Request.RenewTokens renew) {
            Hold hold = find(session, renew.name(), renew.owner(), renew.token());
            return hold == null
                    ? refused(ErrorCode.NOT_HOLDER)
                    : withSpares(hold, renew.number(), ++index << 12);
        } else if (request instanceof Request.CancelAcquire cancel) {
            return cancel(session, cancel);
        } else if (request instanceof Request.DetachHold detach) {
            return detach(session, detach);
        } else if (request instanceof Request.TakeUp takeUp) {
            return takeUp(session, takeUp);
        } else if (request instanceof Request.ResizeSemaphore resize) {
            limits.put(resize.name(), resize.permits());
            grantNext(lock(resize.name()));
            return new Response.Done();
        }
        Request.CountDown down = (Request.CountDown) request;
        int left = Math.max(0, counts.getOrDefault(down.name(), down.count()) - down.by());
        counts.put(down.name(), left);
        grantNext(lock(down.name()));
        return new Response.Counted(left);
    }

    private Response.Granted withSpares(Hold hold, long number, long position) {
        int count = hold.isRecalled ? 0 : spareTokens;
        hold.lastSpare = position + count;
        return new Response.Granted(
                new Response.Grant(number, hold.token, 0, position + 1, count), clockMillis());
    }

    private void recall(Lock lock) {
        for (Hold hold : lock.holds) {
            if (hold.isCached()) {
                hold.isRecalled = true;
                push.accept(hold.waiter.session, hold.toRecall());
            }
        }
    }

    private Response detach(Session session, Request.DetachHold detach) {
        Hold hold = find(session, detach.name(), detach.owner(), detach.token());
        if (hold == null) {
            return refused(ErrorCode.NOT_HOLDER);
        }
        long untilMillis = clockMillis() + detach.reservedMillis();
        reserve(detach.name(), hold, untilMillis, detach.secret());
        return new Response.Granted(
                new Response.Grant(detach.number(), hold.token, untilMillis), clockMillis());
    }

    /** The hold passes to a session that nobody has. */
    private void reserve(LockName name, Hold hold, long untilMillis, long secret) {
        Session nobody =
                new Session(new SessionId(0), new SessionSecret(0, secret), Long.MAX_VALUE);
        List<Hold> holds = locks.get(name).holds;
        holds.set(
                holds.indexOf(hold),
                new Hold(new Waiter(nobody, hold.waiter.acquire), hold.token, untilMillis));
    }

    private Response takeUp(Session session, Request.TakeUp takeUp) {
        List<Hold> holds = holdsOf(takeUp.lock().name());
        SessionSecret secret = new SessionSecret(0, takeUp.secret());
        if (holds.isEmpty()
                || holds.get(0).token != takeUp.token()
                || !holds.get(0).waiter.session.secret.equals(secret)) {
            return refused(ErrorCode.NOT_HOLDER);
        }
        Request.Acquire acquire =
                new Request.Acquire(session.id, takeUp.number(), 0, false, takeUp.lock());
        Hold taken = new Hold(new Waiter(session, acquire), ++index << 12, 0);
        holds.set(0, taken);
        return new Response.Granted(taken.toGrant(), clockMillis());
    }

    private Response acquire(Session session, Request.Acquire acquire) {
        if (acquire.lock().isSet()) {
            return acquireSet(new Waiter(session, acquire));
        }
        Lock lock = lock(acquire.lock().name());
        Waiter waiter = new Waiter(session, acquire);
        ErrorCode objection = lock.objectionTo(waiter);
        if (objection != null) {
            return refused(objection);
        }
        recall(lock);
        boolean isAhead = lock.isHeldByOwner(waiter);
        if (!acquire.queue() && !(lock.fits(waiter) && (isAhead || lock.queue.isEmpty()))) {
            return refused(ErrorCode.NOT_AVAILABLE);
        }
        if (isAhead) {
            lock.queue.addFirst(waiter);
        } else {
            lock.queue.addLast(waiter);
        }
        Response.Granted granted = grantNext(lock, waiter);
        return granted == null ? new Response.Queued(lock.queue.size()) : granted;
    }

    /** Only sets of free locks are granted here; the others are refused, though they could wait. */
    private Response acquireSet(Waiter waiter) {
        List<LockName> names = waiter.acquire.lock().names();
        if (names.stream().anyMatch(locks::containsKey)) {
            return refused(ErrorCode.NOT_AVAILABLE);
        }
        long token = ++index << 12;
        names.forEach(name -> lock(name).holds.add(new Hold(waiter, token, 0)));
        return new Response.Granted(
                new Response.Grant(waiter.acquire.number(), token, 0), clockMillis());
    }

    private Response release(Session session, Request.Release release) {
        Hold hold = find(session, release.name(), release.owner(), release.token());
        if (hold == null) {
            return refused(ErrorCode.NOT_HOLDER);
        }
        long minHoldMillis = hold.waiter.acquire.lock().terms().minHoldMillis();
        if (minHoldMillis > 0) {
            reserve(release.name(), hold, clockMillis() + minHoldMillis, 0);
        } else {
            free(locks.get(release.name()), List.of(hold));
        }
        return new Response.Released();
    }

    private Response extend(Session session, Request.ExtendHold extend) {
        Hold hold = find(session, extend.name(), extend.owner(), extend.token());
        if (hold == null || (hold.deadlineMillis != 0 && clockMillis() >= hold.deadlineMillis)) {
            return refused(ErrorCode.NOT_HOLDER);
        }
        hold.deadlineMillis = clockMillis() + extend.holdMillis();
        return new Response.Granted(
                new Response.Grant(extend.number(), hold.token, hold.deadlineMillis),
                clockMillis());
    }

    private Hold find(Session session, LockName name, long owner, long token) {
        return holdsOf(name).stream()
                .filter(hold -> hold.waiter.session == session)
                .filter(hold -> hold.waiter.acquire.lock().owner() == owner)
                .filter(hold -> hold.token == token)
                .findFirst()
                .orElse(null);
    }

    private List<Hold> holdsOf(LockName name) {
        Lock lock = locks.get(name);
        return lock == null ? List.of() : lock.holds;
    }

    private Response cancel(Session session, Request.CancelAcquire cancel) {
        long number = cancel.acquireNumber();
        // Also when it has not arrived yet: then it finds that it has been answered.
        if (number > session.answeredUpTo) {
            session.answers.put(number, refused(ErrorCode.CANCELLED));
        }
        for (Lock lock : new ArrayList<>(locks.values())) {
            lock.queue.removeIf(each -> each.isOf(session, number));
            free(
                    lock,
                    lock.holds.stream().filter(hold -> hold.waiter.isOf(session, number)).toList());
        }
        return new Response.Cancelled();
    }

    Response keptAlive(Session session, Request.KeepAlive keepAlive) {
        List<Response.Grant> grants = new ArrayList<>();
        List<Long> gone = new ArrayList<>();
        for (long number : keepAlive.pending()) {
            Hold held =
                    locks.values().stream()
                            .flatMap(lock -> lock.holds.stream())
                            .filter(hold -> hold.waiter.isOf(session, number))
                            .findFirst()
                            .orElse(null);
            if (held != null) {
                grants.add(held.toGrant());
            } else if (!waits(session, number)) {
                gone.add(number);
            }
        }
        List<Response.Recall> recalled =
                locks.values().stream()
                        .flatMap(lock -> lock.holds.stream())
                        .filter(hold -> hold.isRecalled && hold.waiter.session == session)
                        .map(Hold::toRecall)
                        .toList();
        return new Response.KeptAlive(clockMillis(), grants, gone, recalled);
    }

    private boolean waits(Session session, long number) {
        return locks.values().stream()
                .flatMap(lock -> lock.queue.stream())
                .anyMatch(waiter -> waiter.isOf(session, number));
    }

    private void free(Lock lock, List<Hold> over) {
        lock.holds.removeAll(over);
        grantNext(lock);
        for (Hold hold : over) {
            for (LockName name : hold.waiter.acquire.lock().names()) {
                Lock other = locks.get(name);
                if (other != null && other.holds.removeIf(each -> each.waiter == hold.waiter)) {
                    grantNext(other);
                }
            }
        }
    }

    private void grantNext(Lock lock) {
        Response.Granted unused = grantNext(lock, null);
    }

    /**
     * Grants to all at the head that fit, with one token, and returns the answer for one of them.
     */
    private Response.Granted grantNext(Lock lock, Waiter asking) {
        Response.Granted answer = null;
        long token = ++index << 12;
        while (!lock.queue.isEmpty() && lock.fits(lock.queue.peek())) {
            Waiter next = lock.queue.remove();
            long longest = next.acquire.lock().maxHoldMillis();
            Hold hold = new Hold(next, token, longest == 0 ? 0 : clockMillis() + longest);
            lock.holds.add(hold);
            Response.Granted granted =
                    next.acquire.lock().terms().isCached() && lock.queue.isEmpty()
                            ? withSpares(hold, next.acquire.number(), token)
                            : new Response.Granted(hold.toGrant(), clockMillis());
            if (next == asking) {
                answer = granted;
            } else {
                // A retry is told what has become of the acquire.
                next.session.answers.computeIfPresent(next.acquire.number(), (key, old) -> granted);
                push.accept(next.session, granted);
            }
        }
        if (lock.holds.isEmpty() && lock.queue.isEmpty()) {
            locks.remove(lock.name);
        }
        return answer;
    }

    Response describe(LockName name) {
        List<Hold> holds = holdsOf(name);
        return holds.isEmpty()
                ? new Response.LockFree()
                : new Response.LockHeld(
                        holds.get(0).token,
                        holds.get(0).waiter.session.id,
                        new ClientMetadata("fake", "host", 1),
                        holds.get(0).waiter.acquire.lock().metadata(),
                        locks.get(name).queue.size(),
                        Math.max(holds.get(0).token, holds.get(0).lastSpare));
    }

    Response details(LockName name) {
        Lock lock = locks.get(name);
        if (lock == null) {
            return new Response.LockFree();
        }
        List<LockParty> holders =
                lock.holds.stream()
                        .map(hold -> party(hold.waiter, hold.token, 1_000, hold.deadlineMillis))
                        .toList();
        List<LockParty> waiters =
                lock.queue.stream().map(waiter -> party(waiter, 0, 0, 0)).toList();
        LockMode mode =
                holders.isEmpty() ? lock.queue.peek().mode() : lock.holds.get(0).waiter.mode();
        return new Response.LockDetails(
                mode.kind(),
                mode.limit(),
                clockMillis(),
                holders,
                holders.size(),
                waiters,
                waiters.size());
    }

    private static LockParty party(Waiter of, long token, long since, long until) {
        return new LockParty(
                token,
                of.session.id,
                new ClientMetadata("fake", "host", 1),
                of.acquire.lock().metadata(),
                of.mode().permits(),
                since,
                until);
    }

    static Response refused(ErrorCode code) {
        return new Response.Refused(code, "says the fake cluster");
    }
}
