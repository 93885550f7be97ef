package io.raftlock.chaos.ledger;

import io.raftlock.chaos.ledger.JournalSource.Recorded;
import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.StateDigest;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.LogPosition;
import io.raftlock.server.lock.Outcome;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Builds a log entry by entry, and journals of it. */
public final class LogFixture {
    public static final long TTL_MILLIS = 1_000;
    private static final long SECRET = 5;

    private final Map<SessionId, SessionSecret> secrets = new HashMap<>();
    private final LockStateMachine state = new LockStateMachine();
    private final List<Recorded> records = new ArrayList<>();
    private long index;
    private long term = 1;
    private long stampMillis;
    private long lastNumber;

    /** A journal in memory. */
    public record MemoryJournal(String name, List<Recorded> records) implements JournalSource {
        @Override
        public Iterator<Recorded> open() {
            return records.iterator();
        }
    }

    /** Appends one entry and returns its effect. */
    public Applied append(List<Command> commands) {
        index++;
        Entry entry = new Entry(stampMillis, commands);
        records.add(new Recorded(index, term, EntryCodec.encode(entry)));
        return state.apply(index, entry);
    }

    public Outcome append(Request.Numbered request) {
        return append(Command.of(request));
    }

    public Outcome append(Command command) {
        return append(List.of(command)).outcomes().get(0);
    }

    /** Skips an index, like the first entry of a new leader. */
    public void newTerm() {
        index++;
        term++;
    }

    public void stamp(long millis) {
        stampMillis = millis;
    }

    public SessionId open(String client) {
        SessionSecret secret = new SessionSecret(1, ++lastNumber);
        Command.OpenSession open =
                new Command.OpenSession(secret, TTL_MILLIS, new ClientMetadata(client, "test", 1));
        SessionId session = ((Outcome.SessionOpened) append(open)).session();
        secrets.put(session, secret);
        return session;
    }

    public Outcome close(SessionId session) {
        return append(new Command.CloseSession(session, secrets.get(session)));
    }

    public Outcome acquire(SessionId session, String lock, long call, boolean queue) {
        return append(acquireCommand(session, ++lastNumber, lock, call, queue));
    }

    /** Appends an acquire that waits if it must. Its owner has the number of the request. */
    public Outcome acquire(SessionId session, String lock, long call, LockMode mode) {
        return append(acquireCommand(session, ++lastNumber, lock, call, true, mode));
    }

    /** Appends an acquire of several locks. Its owner has the number of the request. */
    public Outcome acquireSet(SessionId session, long call, boolean queue, String... names) {
        lastNumber++;
        List<LockName> all = Stream.of(names).map(LockName::new).toList();
        AcquireTerms terms = AcquireTerms.of(0, all.subList(1, all.size()), false);
        return append(
                new Request.Acquire(
                        session,
                        lastNumber,
                        0,
                        queue,
                        new LockRequest(
                                all.get(0),
                                lastNumber,
                                0,
                                Long.toString(call),
                                LockMode.MUTEX,
                                terms)));
    }

    /** Detaches a hold. Its owner has the number of the acquire. */
    public Outcome detach(SessionId session, String lock, long owner, long token, long millis) {
        return append(
                new Request.DetachHold(
                        session,
                        ++lastNumber,
                        0,
                        new LockName(lock),
                        owner,
                        token,
                        millis,
                        SECRET));
    }

    public Outcome takeUp(SessionId session, String lock, long call, long token) {
        lastNumber++;
        LockRequest request =
                new LockRequest(new LockName(lock), lastNumber, 0, Long.toString(call));
        return append(new Request.TakeUp(session, lastNumber, 0, request, token, SECRET));
    }

    public Outcome resize(SessionId session, String semaphore, int permits) {
        return append(
                new Request.ResizeSemaphore(
                        session, ++lastNumber, 0, new LockName(semaphore), permits));
    }

    /** Counts a latch down by one. */
    public Outcome countDown(SessionId session, String latch, int count) {
        return append(
                new Request.CountDown(session, ++lastNumber, 0, new LockName(latch), count, 1));
    }

    public static Request.Acquire acquireCommand(
            SessionId session, long number, String lock, long call, boolean queue) {
        return acquireCommand(session, number, lock, call, queue, LockMode.MUTEX);
    }

    private static Request.Acquire acquireCommand(
            SessionId session, long number, String lock, long call, boolean queue, LockMode mode) {
        String metadata = call == 0 ? "" : Long.toString(call);
        return new Request.Acquire(
                session,
                number,
                0,
                queue,
                new LockRequest(new LockName(lock), number, 0, metadata, mode));
    }

    /** Returns the number of the last request. */
    public long lastNumber() {
        return lastNumber;
    }

    /** Releases a hold. Its owner has the number of the acquire. */
    public Outcome release(SessionId session, String lock, long owner, long token) {
        return append(
                new Request.Release(session, ++lastNumber, 0, new LockName(lock), owner, token));
    }

    public Outcome transact(SessionId session, KeyTransaction transaction) {
        return append(new Request.Transact(session, ++lastNumber, 0, transaction));
    }

    public Outcome cancel(SessionId session, long acquire) {
        return append(new Request.CancelAcquire(session, ++lastNumber, 0, acquire));
    }

    public Outcome expire(SessionId session) {
        return append(new Command.ExpireSession(session, state.lastCommand(session).orElseThrow()));
    }

    /** Returns the position of the last entry's first command. */
    public long position() {
        return LogPosition.of(index, 0).value();
    }

    public long index() {
        return index;
    }

    public LockStateMachine state() {
        return state;
    }

    public String digest() {
        return StateDigest.of(state.snapshot());
    }

    public List<Recorded> records() {
        return records;
    }

    /** Returns the journal of a node that applied all entries. */
    public MemoryJournal journal(String name) {
        return journal(name, 1, index);
    }

    /** Returns a journal with some of the entries. */
    public MemoryJournal journal(String name, long from, long to) {
        return new MemoryJournal(
                name,
                records.stream()
                        .filter(each -> each.index() >= from && each.index() <= to)
                        .toList());
    }
}
