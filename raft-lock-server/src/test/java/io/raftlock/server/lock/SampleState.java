package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.AcquireTerms;
import io.raftlock.protocol.Bytes;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.KeyTransaction;
import io.raftlock.protocol.KeyTransaction.Action;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Quota;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** Fills a cluster with something of everything that it can store. Nothing ends within an hour. */
public final class SampleState {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

    private final Function<Command, Outcome> log;
    private final Supplier<Snapshot> state;

    public SampleState(Function<Command, Outcome> log, Supplier<Snapshot> state) {
        this.log = log;
        this.state = state;
    }

    /** Adds the users that {@link #add} relies on. */
    public void addFirstUsers() {
        run(new Command.ChangeUser(new UserChange.Add("anyone", "")));
        addUser("admin", Right.ADMINISTER_ALL);
    }

    /** Adds a user of this name, and quotas, locks and keys under the prefix {@code name/}. */
    public void add(String name) {
        String prefix = name + "/";
        addUser(name, new Right(Right.Action.ACQUIRE, prefix));
        setQuota(Quota.Scope.PREFIX, prefix, Quota.Resource.LOCKS);
        setQuota(Quota.Scope.PREFIX, prefix, Quota.Resource.LATCHES);
        setQuota(Quota.Scope.CLIENT, name, Quota.Resource.WAITERS);
        TestSession a = open("billing", name);
        TestSession b = open("shipping", "anyone");
        addMutexes(prefix, a, b);
        addEndedHolds(prefix, open("batch", name), b);
        addSharedLocks(prefix, a, b);
        addKeys(prefix, b);
    }

    private void addMutexes(String prefix, TestSession a, TestSession b) {
        AcquireTerms set = AcquireTerms.of(0, List.of(new LockName(prefix + "set-2")), false);
        LockName first = new LockName(prefix + "set-1");
        for (TestSession session : List.of(a, b)) {
            run(session.acquire(prefix + "mutex"));
            run(session.acquire(true, new LockRequest(first, 2, 0, "", LockMode.MUTEX, set)));
        }
        run(a.holdAtLeast(prefix + "min-hold", DAY_MILLIS));
        run(a.cache(prefix + "cached"));
        String lease = prefix + "lease";
        run(a.extend(lease, token(a.lease(lease, DAY_MILLIS)), 2 * DAY_MILLIS));
        String reserved = prefix + "reserved";
        run(a.detach(reserved, token(a.acquire(reserved)), DAY_MILLIS, 7));
        LockName forced = new LockName(prefix + "forced");
        Command force =
                new Command.ForceRelease(
                        forced, token(b.acquire(forced.value())), HOUR_MILLIS, "hung");
        run(new Command.Attributed("admin", "hung", force));
    }

    private void addEndedHolds(String prefix, TestSession leaving, TestSession heir) {
        String released = prefix + "released";
        run(leaving.release(released, token(leaving.acquire(released))));
        run(leaving.acquire(prefix + "inherited"));
        run(heir.acquire(prefix + "inherited"));
        run(leaving.close());
    }

    private void addSharedLocks(String prefix, TestSession a, TestSession b) {
        run(a.resize(prefix + "semaphore", 5));
        for (TestSession session : List.of(a, b)) {
            run(session.acquire(prefix + "semaphore", 1, LockMode.semaphore(3, 3)));
            run(session.acquire(prefix + "read", 1, LockMode.READ));
        }
        run(a.acquire(prefix + "read", 1, LockMode.WRITE));
        run(b.acquire(prefix + "write", 1, LockMode.WRITE));
        run(a.countDown(prefix + "latch", 3, 1));
        run(b.acquire(prefix + "latch", 1, LockMode.latch(3)));
        run(a.countDown(prefix + "latch-with-lifetime", 2, 1, DAY_MILLIS));
        run(a.resize(prefix + "semaphore-with-lifetime", 2, DAY_MILLIS));
    }

    private void addKeys(String prefix, TestSession session) {
        run(new Command.SetKeyLimits(new KeyLimits(DAY_MILLIS, false)));
        run(session.transact(change(prefix + "key", Action.TAKE)));
        for (Action action : List.of(Action.TAKE_COUNTED, Action.INCREMENT, Action.KEEP_RECEIPT)) {
            run(session.transact(change(prefix + "counted-key", action)));
        }
    }

    private static KeyTransaction change(String key, Action action) {
        // A receipt must have eight bytes.
        Bytes value = new Bytes("owner-42".getBytes(StandardCharsets.US_ASCII));
        KeyTransaction.Step step =
                new KeyTransaction.Step(
                        KeyTransaction.Guard.ALWAYS,
                        new KeyTransaction.Change(0, action, value, HOUR_MILLIS));
        return new KeyTransaction(List.of(new LockName(key)), List.of(), List.of(step), false);
    }

    private void addUser(String name, Right right) {
        run(new Command.ChangeUser(new UserChange.Add(name, "a".repeat(64))));
        run(new Command.ChangeUser(new UserChange.Grant(name, right)));
    }

    private void setQuota(Quota.Scope scope, String name, Quota.Resource resource) {
        run(new Command.SetQuota(new Quota(scope, name, resource, 100)));
    }

    private TestSession open(String client, String userName) {
        User user =
                state.get().users().stream()
                        .filter(each -> each.name().equals(userName))
                        .findFirst()
                        .orElseThrow();
        SessionSecret secret = new SessionSecret(7, state.get().appliedIndex());
        ClientMetadata metadata = new ClientMetadata(client, "web-1", 4711);
        Outcome opened =
                log.apply(new Command.OpenSession(secret, HOUR_MILLIS, metadata, user.id()));
        return new TestSession(((Outcome.SessionOpened) opened).session(), secret);
    }

    private long token(Request.Acquire acquire) {
        return ((Outcome.Granted) log.apply(Command.of(acquire))).token();
    }

    private void run(Request.Numbered request) {
        run(Command.of(request));
    }

    private void run(Command command) {
        assertThat(log.apply(command)).as("%s", command).isNotInstanceOf(Outcome.Refused.class);
    }
}
