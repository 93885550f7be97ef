package io.raftlock.server.session;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.InternalLimits;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.Formats;
import io.raftlock.server.lock.Applied;
import io.raftlock.server.lock.Command;
import io.raftlock.server.lock.Entry;
import io.raftlock.server.lock.LockStateMachine;
import io.raftlock.server.lock.Notice;
import io.raftlock.server.lock.Outcome;
import io.raftlock.server.log.LeaderLog;
import io.raftlock.server.log.Verdict;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Successive leaders on one log, each with its own ticker, under one virtual clock. Proposals are
 * applied at once, or wait while there is no majority.
 */
final class VirtualLeaders implements LeaderLog, LastHeard {
    final List<SessionId> ended = new ArrayList<>();
    final List<Command> proposed = new ArrayList<>();
    LockStateMachine machine = new LockStateMachine();
    int formatOfAll = Formats.NEWEST;
    private final Map<SessionId, Long> heard = new HashMap<>();
    private final List<Runnable> withoutMajority = new ArrayList<>();
    private ClusterClock clock = new ClusterClock();
    private LeaderTime time;
    private SessionTicker ticker;
    private boolean majority = true;
    private long nowNanos = Long.MAX_VALUE - TimeUnit.MINUTES.toNanos(5);
    private long index;
    private long term;
    private long secrets;

    VirtualLeaders() {
        nextLeader();
    }

    /** Another node leads from now on; it has heard nobody. */
    void nextLeader() {
        majority = true;
        withoutMajority.clear();
        heard.clear();
        clock = new ClusterClock();
        term++;
        clock.start(term, machine.clockMillis(), nowNanos);
        time = new LeaderTime(nowNanos);
        ticker =
                new SessionTicker(
                        this, this, clock, time, Runnable::run, InternalLimits.STANDARD, nowNanos);
        ticker.lead(term, machine.snapshot().sessions(), nowNanos);
    }

    /** Nobody leads, so the cluster clock stands still. */
    void nobodyLeads(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** The leader runs on, but commits and confirms nothing. */
    void loseMajority() {
        majority = false;
    }

    void findMajority() {
        majority = true;
        List<Runnable> late = List.copyOf(withoutMajority);
        withoutMajority.clear();
        late.forEach(Runnable::run);
    }

    /** Restarts all nodes from their disks. */
    void restartAll() {
        machine = new LockStateMachine(machine.snapshot());
        nextLeader();
    }

    void advance(long millis) {
        advance(millis, () -> {});
    }

    /** Lets time pass; after each tick, clients may do something. */
    void advance(long millis, Runnable clients) {
        long untilNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
        while (nowNanos - untilNanos < 0) {
            nowNanos += SessionTicker.TICK_NANOS;
            ticker.turn(nowNanos);
            clients.run();
        }
    }

    /** Pauses the process of the leader. */
    void pause(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    long clockMillis() {
        return clock.millis(nowNanos);
    }

    // -- clients

    SessionId open(long ttlMillis) {
        return ((Outcome.SessionOpened)
                        apply(
                                new Command.OpenSession(
                                        new SessionSecret(1, ++secrets),
                                        ttlMillis,
                                        new ClientMetadata("", "", 1))))
                .session();
    }

    Outcome lock(SessionId session, long number, String name, long maxHoldMillis) {
        return apply(
                Command.of(
                        new Request.Acquire(
                                session,
                                number,
                                0,
                                true,
                                new LockRequest(new LockName(name), number, maxHoldMillis, ""))));
    }

    /** Sends a keep-alive; the answers are added to the list. */
    void keepAlive(SessionId session, List<String> answers) {
        heard.put(session, time.at(nowNanos));
        ticker.keepAlive(session, new ReplyRecorder(answers));
    }

    boolean isOpen(SessionId session) {
        return machine.lastCommand(session).isPresent();
    }

    Outcome apply(Command command) {
        Applied applied = machine.apply(++index, new Entry(clockMillis(), List.of(command)));
        applied.notices().forEach(this::tell);
        return applied.outcomes().get(0);
    }

    private void tell(Notice notice) {
        if (notice instanceof Notice.SessionStarted started) {
            ticker.sessionStarted(started.session(), started.ttlMillis(), nowNanos);
        } else if (notice instanceof Notice.SessionEnded end) {
            ended.add(end.session());
            ticker.sessionEnded(end.session());
        }
    }

    // -- what a ticker needs

    @Override
    public OptionalLong lastHeardNanos(SessionId session) {
        Long nanos = heard.get(session);
        return nanos == null ? OptionalLong.empty() : OptionalLong.of(nanos);
    }

    @Override
    public <T> T read(Function<LockStateMachine, T> reader) {
        return reader.apply(machine);
    }

    @Override
    public int formatOfAll() {
        return formatOfAll;
    }

    @Override
    public void propose(long inTerm, Command command, Consumer<Verdict> verdict) {
        proposed.add(command);
        if (majority) {
            verdict.accept(new Verdict.Done(apply(command)));
        } else {
            withoutMajority.add(() -> verdict.accept(new Verdict.Done(apply(command))));
        }
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> confirmed) {
        confirmed.accept(majority);
    }
}
