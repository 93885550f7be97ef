package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;

import java.util.List;
import java.util.stream.Stream;

/** Makes the commands of one session, each with the next number. */
final class TestSession {
    private final SessionId id;
    private final SessionSecret secret;
    private long lastNumber;
    private long answeredUpTo;

    TestSession(SessionId id, SessionSecret secret) {
        this.id = id;
        this.secret = secret;
    }

    SessionId id() {
        return id;
    }

    SessionSecret secret() {
        return secret;
    }

    /** Later commands acknowledge all answers so far. */
    void acknowledge() {
        answeredUpTo = lastNumber;
    }

    Request.Acquire acquire(String name) {
        return acquire(name, 1);
    }

    Request.Acquire acquire(String name, long owner) {
        return acquire(name, owner, true, 0);
    }

    Request.Transact transact(KeyTransaction transaction) {
        return new Request.Transact(id, ++lastNumber, answeredUpTo, transaction);
    }

    Request.Acquire tryAcquire(String name) {
        return acquire(name, 1, false, 0);
    }

    Request.Acquire lease(String name, long maxHoldMillis) {
        return acquire(name, 1, true, maxHoldMillis);
    }

    private Request.Acquire acquire(String name, long owner, boolean queue, long maxHoldMillis) {
        return new Request.Acquire(
                id,
                ++lastNumber,
                answeredUpTo,
                queue,
                new LockRequest(new LockName(name), owner, maxHoldMillis, "why"));
    }

    Request.Acquire holdAtLeast(String name, long minHoldMillis) {
        AcquireTerms terms = AcquireTerms.of(minHoldMillis, List.of(), false);
        return acquire(true, new LockRequest(new LockName(name), 1, 0, "", LockMode.MUTEX, terms));
    }

    /** Asks for a lock with all that can be said about it. */
    Request.Acquire acquire(boolean queue, LockRequest lock) {
        return new Request.Acquire(id, ++lastNumber, answeredUpTo, queue, lock);
    }

    Request.DetachHold detach(String name, long token, long reservedMillis, long secret) {
        return detach(name, 1, token, reservedMillis, secret);
    }

    Request.DetachHold detach(
            String name, long owner, long token, long reservedMillis, long secret) {
        return new Request.DetachHold(
                id,
                ++lastNumber,
                answeredUpTo,
                new LockName(name),
                owner,
                token,
                reservedMillis,
                secret);
    }

    Request.TakeUp takeUp(String name, long token, long secret) {
        return takeUp(new LockRequest(new LockName(name), 1, 0, "why"), token, secret);
    }

    Request.TakeUp takeUp(LockRequest lock, long token, long secret) {
        return new Request.TakeUp(id, ++lastNumber, answeredUpTo, lock, token, secret);
    }

    Request.ResizeSemaphore resize(String name, int permits) {
        return new Request.ResizeSemaphore(
                id, ++lastNumber, answeredUpTo, new LockName(name), permits);
    }

    Request.CountDown countDown(String name, int count, int by) {
        return new Request.CountDown(id, ++lastNumber, answeredUpTo, new LockName(name), count, by);
    }

    Request.Release release(String name, long token) {
        return release(name, 1, token);
    }

    Request.Release release(String name, long owner, long token) {
        return new Request.Release(
                id, ++lastNumber, answeredUpTo, new LockName(name), owner, token);
    }

    Request.CancelAcquire cancel(Request.Acquire acquire) {
        return cancel(acquire.number());
    }

    Request.CancelAcquire cancel(long acquireNumber) {
        return new Request.CancelAcquire(id, ++lastNumber, answeredUpTo, acquireNumber);
    }

    Command.CloseSession close() {
        return new Command.CloseSession(id, secret);
    }

    Request.Acquire cache(String name) {
        return acquire(
                true,
                new LockRequest(new LockName(name), 1, 0, "why").withCaching(true, List.of()));
    }

    Request.RenewTokens renew(String name, long token) {
        return new Request.RenewTokens(
                id, ++lastNumber, answeredUpTo, new LockName(name), 1, token);
    }

    Request.ExtendHold extend(String name, long token, long holdMillis) {
        return new Request.ExtendHold(
                id, ++lastNumber, answeredUpTo, new LockName(name), 1, token, holdMillis);
    }

    Request.Acquire acquire(String name, long owner, LockMode mode) {
        return acquire(true, new LockRequest(new LockName(name), owner, 0, "", mode));
    }

    /** Asks for one lock or a set, for an owner that does nothing else until it has them. */
    Request.Acquire acquireUntimed(long owner, LockMode mode, String... names) {
        List<LockName> all = Stream.of(names).map(LockName::new).toList();
        return acquire(
                true,
                new LockRequest(
                        all.get(0),
                        owner,
                        0,
                        "",
                        mode,
                        AcquireTerms.of(0, all.subList(1, all.size()), true)));
    }

    Request.ResizeSemaphore resize(String name, int permits, long lifetimeMillis) {
        return new Request.ResizeSemaphore(
                id, ++lastNumber, answeredUpTo, new LockName(name), permits, lifetimeMillis);
    }

    Request.CountDown countDown(String name, int count, int by, long lifetimeMillis) {
        return new Request.CountDown(
                id, ++lastNumber, answeredUpTo, new LockName(name), count, by, lifetimeMillis);
    }

    Request.Delete delete(String name, LockMode.Kind of) {
        return new Request.Delete(id, ++lastNumber, answeredUpTo, new LockName(name), of);
    }
}
