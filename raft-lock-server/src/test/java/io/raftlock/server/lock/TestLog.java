package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionSecret;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A log with one state machine. After each entry it checks that tokens rise, and that a machine
 * made from the snapshot is equal.
 */
final class TestLog {
    static final long TTL_MILLIS = 10_000;
    private static final ClientMetadata NOBODY = new ClientMetadata("test", "localhost", 1);

    private final Map<LockName, Long> highestTokens = new HashMap<>();
    private LockStateMachine machine;
    private Capacity capacity = Capacity.STANDARD;
    private long clockMillis;
    private long secrets;
    private List<Notice> notices = List.of();

    TestLog() {
        this(new LockStateMachine());
    }

    TestLog(LockStateMachine machine) {
        this.machine = machine;
    }

    LockStateMachine machine() {
        return machine;
    }

    /** The notices of the last entry. */
    List<Notice> notices() {
        return notices;
    }

    Snapshot snapshot() {
        return machine.snapshot();
    }

    /** Continues with a machine made from a snapshot, as after a restart. */
    void restart() {
        machine = new LockStateMachine(machine.snapshot(), capacity);
    }

    void advanceMillis(long millis) {
        clockMillis += millis;
    }

    Outcome apply(Command command) {
        return applyEntry(command).get(0);
    }

    Outcome apply(Request.Numbered request) {
        return apply(Command.of(request));
    }

    List<Outcome> applyEntry(Request.Numbered first, Request.Numbered... more) {
        return applyEntry(
                Stream.concat(Stream.of(first), Stream.of(more))
                        .map(Command::of)
                        .toArray(Command[]::new));
    }

    List<Outcome> applyEntry(Command... commands) {
        return applyStamped(clockMillis, commands);
    }

    List<Outcome> applyStamped(long stampMillis, Command... commands) {
        long index = machine.appliedIndex() + 1;
        Applied applied = machine.apply(index, new Entry(stampMillis, List.of(commands)));
        notices = List.copyOf(applied.notices());
        assertThat(applied.outcomes()).hasSameSizeAs(commands);
        check();
        return applied.outcomes();
    }

    private void check() {
        Snapshot state = machine.snapshot();
        assertThat(new LockStateMachine(state).snapshot()).isEqualTo(state);
        List<LockRecord> held =
                state.locks().stream().filter(lock -> !lock.holds().isEmpty()).toList();
        assertThat(held).hasSize(machine.holdCount());
        for (LockRecord lock : held) {
            long token = lock.hold().token();
            assertThat(highestTokens.getOrDefault(lock.name(), 0L)).isLessThanOrEqualTo(token);
            highestTokens.put(lock.name(), token);
        }
    }

    /** Opens a session with a secret of its own. */
    TestSession open() {
        return open(NOBODY.name());
    }

    TestSession open(String client) {
        SessionSecret secret = new SessionSecret(7, ++secrets);
        ClientMetadata metadata = new ClientMetadata(client, NOBODY.host(), NOBODY.pid());
        Outcome.SessionOpened opened =
                (Outcome.SessionOpened)
                        apply(new Command.OpenSession(secret, TTL_MILLIS, metadata));
        return new TestSession(opened.session(), secret);
    }

    static Command.OpenSession opening(SessionSecret secret, long ttlMillis) {
        return new Command.OpenSession(secret, ttlMillis, NOBODY);
    }

    long token(Request.Acquire acquire) {
        ClaimState state = machine.claimState(acquire.session(), acquire.number());
        return ((ClaimState.Holding) state).hold().token();
    }

    boolean holds(Request.Acquire acquire) {
        return machine.claimState(acquire.session(), acquire.number())
                instanceof ClaimState.Holding;
    }

    boolean waits(Request.Acquire acquire) {
        return machine.claimState(acquire.session(), acquire.number())
                instanceof ClaimState.Waiting;
    }

    boolean isGone(Request.Acquire acquire) {
        return machine.claimState(acquire.session(), acquire.number()) instanceof ClaimState.Gone;
    }

    static TestLog inFormat(int format) {
        return inFormat(format, Capacity.STANDARD);
    }

    static TestLog inFormat(int format, Capacity capacity) {
        TestLog log = new TestLog(new LockStateMachine(Snapshot.EMPTY, capacity));
        log.capacity = capacity;
        log.apply(new Command.RaiseFormat(format));
        return log;
    }

    Grant hold(String name) {
        return machine.oldestHold(new LockName(name)).orElseThrow();
    }

    /** Advances the clock, and ends the holds that are overdue then, as the leader would. */
    void pass(long millis) {
        advanceMillis(millis);
        applyEntry(
                machine.overdueHolds(clockMillis, LogPosition.MAX_BATCH).toArray(Command[]::new));
    }

    ErrorCode refusal(Request.Numbered request) {
        return refusal(Command.of(request));
    }

    /** Returns why the command is refused. */
    ErrorCode refusal(Command command) {
        return ((Outcome.Refused) apply(command)).code();
    }

    /** Returns why the last entry has refused the waiter. A retry is told the same. */
    ErrorCode refusalOfWaiter(Request.Acquire acquire) {
        Outcome.Refused why =
                notices.stream()
                        .filter(Notice.WaiterRefused.class::isInstance)
                        .map(Notice.WaiterRefused.class::cast)
                        .filter(
                                refused ->
                                        refused.session().equals(acquire.session())
                                                && refused.number() == acquire.number())
                        .findFirst()
                        .orElseThrow()
                        .why();
        assertThat(isGone(acquire)).isTrue();
        assertThat(apply(acquire)).isEqualTo(why);
        return why.code();
    }

    /** Allows the next entry to show a lock with an older token than before. */
    void forgetTokens() {
        highestTokens.clear();
    }
}
