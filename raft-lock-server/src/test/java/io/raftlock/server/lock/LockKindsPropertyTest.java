package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockRequest;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionId;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.server.format.DamagedSnapshotException;
import io.raftlock.server.format.EntryCodec;
import io.raftlock.server.format.Formats;
import io.raftlock.server.format.SnapshotCodec;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Locks of each kind do what their model does, a {@link LockLine} with one rule for each kind.
 * Clients crash, and their requests arrive late, repeatedly and in any order. Holds expire or are
 * extended. The node crashes, and goes on from its last snapshot and the log.
 */
class LockKindsPropertyTest {
    private static final int STEPS = 400;
    private static final int CLIENTS = 3;
    private static final int OWNERS = 3;
    private static final int LOCKS = 2;
    private static final int PERMITS = 4;

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void aMutexHasOneHolder(@ForAll long seed) {
        new Run(seed, chance -> LockMode.MUTEX, together -> together.size() == 1).go();
    }

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void aReadWriteLockHasReadersOrOneOwnerThatWrites(@ForAll long seed) {
        new Run(
                        seed,
                        chance -> chance.nextInt(3) == 0 ? LockMode.WRITE : LockMode.READ,
                        together ->
                                together.stream()
                                                .map(claim -> claim.lock().mode())
                                                .allMatch(LockMode.READ::equals)
                                        || together.stream().map(Claim::owner).distinct().count()
                                                == 1)
                .go();
    }

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void theHoldersOfASemaphoreHaveNoMoreThanItsPermits(@ForAll long seed) {
        new Run(
                        seed,
                        chance -> LockMode.semaphore(1 + chance.nextInt(PERMITS), PERMITS),
                        together ->
                                together.stream()
                                                .mapToInt(claim -> claim.lock().mode().permits())
                                                .sum()
                                        <= PERMITS)
                .go();
    }

    private record RequestId(SessionId session, long number) {}

    /** One node with its clients, and the models of the locks. */
    private static final class Run {
        private final Random chance;
        private final Function<Random, LockMode> mode;
        private final Map<LockName, LockLine> models = new LinkedHashMap<>();

        /** The tokens of all holds that there ever were. */
        private final Map<Claim, Long> tokens = new HashMap<>();

        private LockStateMachine machine = new LockStateMachine();
        private Snapshot saved = Snapshot.EMPTY;

        /** The entries after the snapshot, as bytes. */
        private final TreeMap<Long, byte[]> log = new TreeMap<>();

        private long clockMillis;

        private final List<SessionId> clients = new ArrayList<>();
        private final List<Command> underWay = new ArrayList<>();
        private final Map<RequestId, Outcome> answers = new HashMap<>();
        private long lastNumber;

        Run(long seed, Function<Random, LockMode> mode, Predicate<List<Claim>> canHoldTogether) {
            chance = new Random(seed);
            this.mode = mode;
            for (int lock = 0; lock < LOCKS; lock++) {
                models.put(new LockName("lock-" + lock), new LockLine(canHoldTogether));
            }
        }

        void go() {
            apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
            for (int client = 0; client < CLIENTS; client++) {
                clients.add(openSession());
            }
            for (int step = 0; step < STEPS; step++) {
                clockMillis += chance.nextInt(20);
                switch (chance.nextInt(40)) {
                    case 0 -> crashClient(chance.nextInt(CLIENTS));
                    case 1 -> save();
                    case 2 -> restart();
                    case 3, 4, 5 -> underWay.addAll(machine.overdueHolds(clockMillis, 10));
                    default -> underWay.add(request(clients.get(chance.nextInt(CLIENTS))));
                }
                compare();
                for (int arrival = chance.nextInt(4);
                        arrival > 0 && !underWay.isEmpty();
                        arrival--) {
                    deliver();
                    compare();
                }
            }
        }

        // -- the node

        private Outcome apply(Command command) {
            long index = machine.appliedIndex() + 1;
            byte[] entry = EntryCodec.encode(new Entry(clockMillis, List.of(command)));
            log.put(index, entry);
            return apply(index, entry);
        }

        private Outcome apply(long index, byte[] entry) {
            Entry read = EntryCodec.decode(ByteBuffer.wrap(entry), Formats.NEWEST);
            return machine.apply(index, read).outcomes().get(0);
        }

        private void save() {
            saved = machine.snapshot();
            log.clear();
        }

        private void restart() {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try {
                SnapshotCodec.write(saved, bytes);
                machine =
                        new LockStateMachine(
                                SnapshotCodec.read(
                                        new ByteArrayInputStream(bytes.toByteArray()),
                                        Formats.NEWEST));
            } catch (IOException | DamagedSnapshotException impossible) {
                throw new AssertionError(impossible);
            }
            log.forEach(this::apply);
        }

        // -- clients

        private SessionId openSession() {
            SessionSecret secret = new SessionSecret(1, ++lastNumber);
            Command open = new Command.OpenSession(secret, 10_000, new ClientMetadata("", "", 0));
            return ((Outcome.SessionOpened) apply(open)).session();
        }

        private void crashClient(int client) {
            SessionId session = clients.get(client);
            apply(new Command.ExpireSession(session, machine.lastCommand(session).orElseThrow()));
            for (LockLine model : models.values()) {
                // Those that wait first: they must not get what the session leaves.
                claims(model).stream()
                        .filter(claim -> claim.session().equals(session))
                        .forEach(claim -> model.leave(claim, clockMillis));
            }
            clients.set(client, openSession());
        }

        private Command request(SessionId session) {
            long number = ++lastNumber;
            LockName name = new LockName("lock-" + chance.nextInt(LOCKS));
            List<Grant> own =
                    machine.snapshot().locks().stream()
                            .flatMap(lock -> lock.holds().stream())
                            .filter(hold -> hold.claim().session().equals(session))
                            .toList();
            int what = chance.nextInt(10);
            if (what == 0) {
                // Perhaps of an acquire that is under way, or of none.
                return Command.of(
                        new Request.CancelAcquire(session, number, 0, number - chance.nextInt(20)));
            }
            if (what < 5 || own.isEmpty()) {
                long maxHoldMillis = chance.nextInt(3) * 100L;
                return Command.of(
                        new Request.Acquire(
                                session,
                                number,
                                0,
                                chance.nextInt(4) > 0,
                                new LockRequest(
                                        name,
                                        chance.nextInt(OWNERS),
                                        maxHoldMillis,
                                        "",
                                        mode.apply(chance))));
            }
            Grant hold = own.get(chance.nextInt(own.size()));
            LockRequest lock = hold.claim().lock();
            return what == 5
                    ? Command.of(
                            new Request.ExtendHold(
                                    session,
                                    number,
                                    0,
                                    lock.name(),
                                    lock.owner(),
                                    hold.token(),
                                    1 + chance.nextInt(300)))
                    : Command.of(
                            new Request.Release(
                                    session, number, 0, lock.name(), lock.owner(), hold.token()));
        }

        /** Lets a command arrive, not always the oldest one. It may arrive again later. */
        private void deliver() {
            int which = chance.nextInt(underWay.size());
            Command command = chance.nextInt(4) > 0 ? underWay.remove(which) : underWay.get(which);
            Outcome outcome = apply(command);
            if (command instanceof Command.ExpireHold expire) {
                assertThat(outcome.kind()).isEqualTo(expire(expire));
                return;
            }
            Request.Numbered request = command.request();
            if (!clients.contains(request.session())) {
                assertThat(outcome).isEqualTo(new Outcome.Refused(ErrorCode.SESSION_EXPIRED));
                return;
            }
            RequestId id = new RequestId(request.session(), request.number());
            Outcome first = answers.get(id);
            if (first == null) {
                answers.put(id, outcome);
                assertThat(outcome.kind()).as("of %s", request).isEqualTo(arrive(request));
            } else if (first.kind() != Outcome.Kind.QUEUED) {
                assertThat(outcome).as("once more of %s", request).isEqualTo(first);
            }
        }

        // -- the models

        /** Does in the model what a request does that arrives for the first time. */
        private Outcome.Kind arrive(Request.Numbered request) {
            if (request instanceof Request.Acquire acquire) {
                return acquire(acquire);
            }
            if (request instanceof Request.CancelAcquire cancel) {
                cancel(new RequestId(cancel.session(), cancel.acquireNumber()));
                return Outcome.Kind.CANCELLED;
            }
            if (request instanceof Request.ExtendHold extend) {
                LockLine model = models.get(extend.name());
                Owner owner = new Owner(extend.session(), extend.owner());
                Optional<Claim> hold =
                        held(model, owner, extend.token()).filter(claim -> !isOver(model, claim));
                hold.ifPresent(
                        claim -> model.holds().put(claim, clockMillis + extend.holdMillis()));
                return hold.isPresent() ? Outcome.Kind.GRANTED : Outcome.Kind.REFUSED;
            }
            Request.Release release = (Request.Release) request;
            LockLine model = models.get(release.name());
            Owner owner = new Owner(release.session(), release.owner());
            Optional<Claim> hold = held(model, owner, release.token());
            hold.ifPresent(claim -> model.leave(claim, clockMillis));
            return hold.isPresent() ? Outcome.Kind.RELEASED : Outcome.Kind.REFUSED;
        }

        private Outcome.Kind acquire(Request.Acquire acquire) {
            LockLine model = models.get(acquire.lock().name());
            Claim claim = new Claim(acquire.session(), acquire.number(), acquire.lock());
            if (!model.accepts(claim)) {
                return Outcome.Kind.REFUSED;
            }
            model.join(claim, clockMillis);
            if (model.holds().containsKey(claim)) {
                return Outcome.Kind.GRANTED;
            }
            if (acquire.queue()) {
                return Outcome.Kind.QUEUED;
            }
            model.leave(claim, clockMillis);
            return Outcome.Kind.REFUSED;
        }

        private void cancel(RequestId acquire) {
            boolean isFound = false;
            for (LockLine model : models.values()) {
                for (Claim claim : claims(model)) {
                    if (acquire.equals(new RequestId(claim.session(), claim.number()))) {
                        model.leave(claim, clockMillis);
                        isFound = true;
                    }
                }
            }
            if (isFound || !answers.containsKey(acquire)) {
                answers.put(acquire, new Outcome.Refused(ErrorCode.CANCELLED));
            }
        }

        private Outcome.Kind expire(Command.ExpireHold expire) {
            LockLine model = models.get(expire.name());
            List<Claim> over =
                    model.holds().keySet().stream()
                            .filter(claim -> tokens.get(claim) == expire.token())
                            .filter(claim -> isOver(model, claim))
                            .toList();
            over.forEach(claim -> model.leave(claim, clockMillis));
            return over.isEmpty() ? Outcome.Kind.OVERTAKEN : Outcome.Kind.DONE;
        }

        private boolean isOver(LockLine model, Claim hold) {
            long end = model.holds().get(hold);
            return end != 0 && end <= clockMillis;
        }

        /** Returns those that wait, and then those that hold. */
        private static List<Claim> claims(LockLine model) {
            List<Claim> claims = new ArrayList<>(model.waiters());
            claims.addAll(model.holds().keySet());
            return claims;
        }

        private Optional<Claim> held(LockLine model, Owner owner, long token) {
            return model.holds().keySet().stream()
                    .filter(claim -> claim.owner().equals(owner) && tokens.get(claim) == token)
                    .findFirst();
        }

        private void compare() {
            Map<LockName, LockRecord> locks = new HashMap<>();
            machine.snapshot().locks().forEach(lock -> locks.put(lock.name(), lock));
            models.forEach(
                    (name, model) -> {
                        LockRecord lock = locks.get(name);
                        List<Grant> holds = lock == null ? List.of() : lock.holds();
                        Map<Claim, Long> ends = new LinkedHashMap<>();
                        holds.forEach(hold -> ends.put(hold.claim(), hold.deadlineMillis()));
                        holds.forEach(hold -> tokens.put(hold.claim(), hold.token()));
                        assertThat(ends).as("holds").isEqualTo(model.holds());
                        assertThat(lock == null ? List.of() : lock.waiters())
                                .as("waiters")
                                .isEqualTo(model.waiters());
                    });
            assertThat(machine.holdCount())
                    .as("locks that are held")
                    .isEqualTo(
                            (int)
                                    models.values().stream()
                                            .filter(each -> !each.holds().isEmpty())
                                            .count());
            assertThat(machine.waiterCount())
                    .as("all waiters")
                    .isEqualTo(
                            models.values().stream().mapToInt(each -> each.waiters().size()).sum());
        }
    }
}
