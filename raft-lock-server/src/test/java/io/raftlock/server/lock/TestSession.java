package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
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

    Command.Acquire acquire(String name) {
        return acquire(name, 1);
    }

    Command.Acquire acquire(String name, long owner) {
        return acquire(name, owner, true, 0);
    }

    Command.Acquire tryAcquire(String name) {
        return acquire(name, 1, false, 0);
    }

    Command.Acquire lease(String name, long maxHoldMillis) {
        return acquire(name, 1, true, maxHoldMillis);
    }

    private Command.Acquire acquire(String name, long owner, boolean queue, long maxHoldMillis) {
        return new Command.Acquire(
                id,
                ++lastNumber,
                answeredUpTo,
                queue,
                new LockRequest(new LockName(name), owner, maxHoldMillis, "why"));
    }

    /** Asks for a lock with all that can be said about it. */
    Command.Acquire acquire(boolean queue, LockRequest lock) {
        return new Command.Acquire(id, ++lastNumber, answeredUpTo, queue, lock);
    }

    Command.DetachHold detach(String name, long token, long reservedMillis, long secret) {
        return detach(name, 1, token, reservedMillis, secret);
    }

    Command.DetachHold detach(
            String name, long owner, long token, long reservedMillis, long secret) {
        return new Command.DetachHold(
                id,
                ++lastNumber,
                answeredUpTo,
                new LockName(name),
                owner,
                token,
                reservedMillis,
                secret);
    }

    Command.TakeUp takeUp(String name, long token, long secret) {
        return takeUp(new LockRequest(new LockName(name), 1, 0, "why"), token, secret);
    }

    Command.TakeUp takeUp(LockRequest lock, long token, long secret) {
        return new Command.TakeUp(id, ++lastNumber, answeredUpTo, lock, token, secret);
    }

    Command.ResizeSemaphore resize(String name, int permits) {
        return new Command.ResizeSemaphore(
                id, ++lastNumber, answeredUpTo, new LockName(name), permits);
    }

    Command.CountDown countDown(String name, int count, int by) {
        return new Command.CountDown(id, ++lastNumber, answeredUpTo, new LockName(name), count, by);
    }

    Command.Release release(String name, long token) {
        return release(name, 1, token);
    }

    Command.Release release(String name, long owner, long token) {
        return new Command.Release(
                id, ++lastNumber, answeredUpTo, new LockName(name), owner, token);
    }

    Command.CancelAcquire cancel(Command.Acquire acquire) {
        return cancel(acquire.number());
    }

    Command.CancelAcquire cancel(long acquireNumber) {
        return new Command.CancelAcquire(id, ++lastNumber, answeredUpTo, acquireNumber);
    }

    Command.CloseSession close() {
        return new Command.CloseSession(id, secret);
    }

    Command.Acquire cache(String name) {
        return acquire(
                true,
                new LockRequest(new LockName(name), 1, 0, "why").withCaching(true, List.of()));
    }

    Command.RenewTokens renew(String name, long token) {
        return new Command.RenewTokens(
                id, ++lastNumber, answeredUpTo, new LockName(name), 1, token);
    }

    Command.ExtendHold extend(String name, long token, long holdMillis) {
        return new Command.ExtendHold(
                id, ++lastNumber, answeredUpTo, new LockName(name), 1, token, holdMillis);
    }

    Command.Acquire acquire(String name, long owner, LockMode mode) {
        return acquire(true, new LockRequest(new LockName(name), owner, 0, "", mode));
    }

    /** Asks for one lock or a set, for an owner that does nothing else until it has them. */
    Command.Acquire acquireUntimed(long owner, LockMode mode, String... names) {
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

    Command.ResizeSemaphore resize(String name, int permits, long lifetimeMillis) {
        return new Command.ResizeSemaphore(
                id, ++lastNumber, answeredUpTo, new LockName(name), permits, lifetimeMillis);
    }

    Command.CountDown countDown(String name, int count, int by, long lifetimeMillis) {
        return new Command.CountDown(
                id, ++lastNumber, answeredUpTo, new LockName(name), count, by, lifetimeMillis);
    }

    Command.Delete delete(String name, LockMode.Kind of) {
        return new Command.Delete(id, ++lastNumber, answeredUpTo, new LockName(name), of);
    }
}
