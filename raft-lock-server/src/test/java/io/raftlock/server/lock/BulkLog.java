package io.raftlock.server.lock;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ExtraTerm;
import io.raftlock.protocol.ExtraTerms;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.SnapshotCodec;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A log for states with thousands of claims. Unlike {@link TestLog} it takes no snapshot by itself,
 * and its commands pass through their encoding, so that they share no objects.
 */
final class BulkLog {
    static final long LEASE_MILLIS = 60_000;
    static final long SECRET = 77;
    private static final int BATCH = 500;

    private final LockStateMachine machine;
    private final Map<SessionId, Long> lastNumbers = new LinkedHashMap<>();
    private long clockMillis = 1_000;
    private long secrets;

    /** Makes a request that has this number, and acknowledges the answers up to the other. */
    interface Numbering {
        Request.Numbered numbered(SessionId session, long number, long answeredUpTo);
    }

    BulkLog(int format, Capacity capacity) {
        machine = new LockStateMachine(Snapshot.EMPTY, capacity);
        apply(new Command.RaiseFormat(format));
    }

    LockStateMachine machine() {
        return machine;
    }

    long clockMillis() {
        return clockMillis;
    }

    void advanceMillis(long millis) {
        clockMillis += millis;
    }

    // -- applying

    /** Returns the next entry as a follower would read it. */
    Entry entry(List<? extends Command> commands) {
        byte[] bytes = EntryCodec.encode(new Entry(clockMillis, List.copyOf(commands)));
        try {
            return EntryCodec.decode(ByteBuffer.wrap(bytes), Integer.MAX_VALUE);
        } catch (Exception unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    Applied apply(Entry entry) {
        return machine.apply(machine.appliedIndex() + 1, entry);
    }

    /** Applies a command, which must not be refused. */
    Outcome apply(Command command) {
        return applyAll(1, at -> command).get(0);
    }

    /** Applies so many commands, none of which may be refused. */
    List<Outcome> applyAll(int count, IntFunction<Command> command) {
        List<Outcome> outcomes = new ArrayList<>();
        for (int from = 0; from < count; from += BATCH) {
            List<Command> batch =
                    IntStream.range(from, Math.min(count, from + BATCH)).mapToObj(command).toList();
            outcomes.addAll(apply(entry(batch)).outcomes());
        }
        for (Outcome outcome : outcomes) {
            if (outcome instanceof Outcome.Refused) {
                throw new IllegalStateException("the state cannot be built: " + outcome);
            }
        }
        return outcomes;
    }

    /** Acquires a lock that is free, and returns the token. */
    long hold(SessionId session, LockRequest lock) {
        return token(apply(acquire(session, lock)));
    }

    /** Lets one new session ask for so many locks, and returns that session. */
    SessionId acquireAll(int count, IntFunction<LockRequest> lock) {
        SessionId session = open();
        applyAll(count, at -> acquire(session, lock.apply(at)));
        return session;
    }

    /** Leaves so many reservations, and returns their tokens. */
    List<Long> reserveAll(int count, IntFunction<LockRequest> lock) {
        SessionId session = open();
        List<Long> tokens =
                applyAll(count, at -> acquire(session, lock.apply(at))).stream()
                        .map(BulkLog::token)
                        .toList();
        applyAll(count, at -> detach(session, lock.apply(at), tokens.get(at)));
        return tokens;
    }

    /** Takes the keys k0, k1 and so on, and returns their session. */
    SessionId takeKeys(int count, String value) {
        apply(new Command.SetKeyLimits(new KeyLimits(LEASE_MILLIS, false)));
        SessionId session = open();
        applyAll(count, at -> change(session, "k" + at, KeyTransaction.Action.TAKE, value));
        return session;
    }

    Command change(SessionId session, String name, KeyTransaction.Action action, String value) {
        Bytes bytes = new Bytes(value.getBytes(StandardCharsets.UTF_8));
        KeyTransaction.Step step =
                new KeyTransaction.Step(
                        KeyTransaction.Guard.ALWAYS,
                        new KeyTransaction.Change(0, action, bytes, LEASE_MILLIS));
        KeyTransaction transaction =
                new KeyTransaction(List.of(new LockName(name)), List.of(), List.of(step), false);
        return next(
                session, (id, number, upTo) -> new Request.Transact(id, number, upTo, transaction));
    }

    SessionId open() {
        return openAll(1, at -> "client").get(0);
    }

    List<SessionId> openAll(int count, IntFunction<String> client) {
        return openAll(count, client, User.ANYONE.id());
    }

    List<SessionId> openAll(int count, IntFunction<String> client, long user) {
        List<SessionId> opened =
                applyAll(count, at -> opening(client.apply(at), user)).stream()
                        .map(outcome -> ((Outcome.SessionOpened) outcome).session())
                        .toList();
        opened.forEach(session -> lastNumbers.put(session, 0L));
        return opened;
    }

    void closeAll() {
        List<Command> closings =
                lastNumbers.keySet().stream().flatMap(id -> machine.closing(id).stream()).toList();
        applyAll(closings.size(), closings::get);
    }

    /** Applies stamps, as the leader would, until no work is left for them. */
    void finishDeferredWork() {
        for (int stamps = 0; stamps < 100 && machine.hasDeferredWork(clockMillis); stamps++) {
            apply(new Command.Stamp());
        }
    }

    // -- snapshots

    byte[] snapshotBytes() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        SnapshotCodec.write(machine.snapshot(), bytes);
        return bytes.toByteArray();
    }

    static LockStateMachine load(byte[] snapshot) throws IOException, DamagedSnapshotException {
        return new LockStateMachine(
                SnapshotCodec.read(new ByteArrayInputStream(snapshot), Integer.MAX_VALUE));
    }

    // -- commands

    Command opening(String client, long user) {
        secrets++;
        return new Command.OpenSession(
                new SessionSecret(7, secrets), 10_000, new ClientMetadata(client, "host", 1), user);
    }

    long lastNumber(SessionId session) {
        return lastNumbers.get(session);
    }

    /** Returns the session's next request, which acknowledges all before it. */
    Command next(SessionId session, Numbering request) {
        long number = lastNumbers.merge(session, 1L, Long::sum);
        return Command.of(request.numbered(session, number, number - 1));
    }

    Command acquire(SessionId session, LockRequest lock) {
        return next(
                session, (id, number, upTo) -> new Request.Acquire(id, number, upTo, true, lock));
    }

    /** Returns the acquire that waits for a client's local queue. */
    Command proxy(SessionId session, String name, long owner) {
        return Command.of(
                ExtraTerms.NONE
                        .with(ExtraTerm.HAND_OFF, 1)
                        .addTo((Request.Acquire) acquire(session, cached(name, owner)).request()));
    }

    Command cancel(SessionId session, long acquire) {
        return next(
                session,
                (id, number, upTo) -> new Request.CancelAcquire(id, number, upTo, acquire));
    }

    Command release(SessionId session, LockRequest lock, long token) {
        return next(
                session,
                (id, number, upTo) ->
                        new Request.Release(id, number, upTo, lock.name(), lock.owner(), token));
    }

    Command detach(SessionId session, LockRequest lock, long token) {
        return next(
                session,
                (id, number, upTo) ->
                        new Request.DetachHold(
                                id,
                                number,
                                upTo,
                                lock.name(),
                                lock.owner(),
                                token,
                                LEASE_MILLIS,
                                SECRET));
    }

    Command takeUp(SessionId session, LockRequest lock, long token) {
        return next(
                session,
                (id, number, upTo) -> new Request.TakeUp(id, number, upTo, lock, token, SECRET));
    }

    Command resize(SessionId session, String name, int permits, long lifetimeMillis) {
        return next(
                session,
                (id, number, upTo) ->
                        new Request.ResizeSemaphore(
                                id, number, upTo, new LockName(name), permits, lifetimeMillis));
    }

    Command countDown(SessionId session, String name, int count, long lifetimeMillis) {
        return next(
                session,
                (id, number, upTo) ->
                        new Request.CountDown(
                                id, number, upTo, new LockName(name), count, 1, lifetimeMillis));
    }

    // -- requests

    static LockRequest mutex(String name, long owner) {
        return lock(name, owner, LockMode.MUTEX);
    }

    static LockRequest lock(String name, long owner, LockMode mode) {
        return new LockRequest(new LockName(name), owner, 0, "", mode);
    }

    static LockRequest lease(String name, long owner, LockMode mode) {
        return new LockRequest(new LockName(name), owner, LEASE_MILLIS, "", mode);
    }

    static LockRequest cached(String name, long owner) {
        return mutex(name, owner).withCaching(true, List.of());
    }

    /** Returns a set of so many mutexes, whose names are the prefix and a number from 0. */
    static LockRequest set(String prefix, int size, long owner) {
        List<LockName> others =
                IntStream.range(1, size).mapToObj(at -> new LockName(prefix + at)).toList();
        return new LockRequest(
                new LockName(prefix + 0),
                owner,
                0,
                "",
                LockMode.MUTEX,
                AcquireTerms.of(0, others, false));
    }

    static long token(Outcome granted) {
        return ((Outcome.Granted) granted).token();
    }
}
