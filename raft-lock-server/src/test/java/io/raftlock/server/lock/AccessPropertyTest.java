package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Users come, go, and get and lose rights, while their sessions acquire locks. */
public class AccessPropertyTest {
    private static final int STEPS = 60;
    private static final List<String> NAMES = List.of("ada", "bob", "cyd");
    private static final List<String> PREFIXES = List.of("", "a", "ab", "b");
    private static final List<String> LOCKS = List.of("a", "abc", "b", "c");
    private static final Outcome DENIED = new Outcome.Refused(ErrorCode.DENIED);

    private final TestLog log = new TestLog();
    private final Map<TestSession, String> sessions = new LinkedHashMap<>();

    /** Opens that were on their way when the user changed, each with its user's id. */
    private final Map<String, Long> olderIds = new HashMap<>();

    /** The model: the prefixes with which each user may acquire locks. */
    private final Map<String, Set<String>> rights = new HashMap<>();

    private final Map<Request.Acquire, String> queued = new LinkedHashMap<>();
    private long secrets;
    private long owners;

    @Property(tries = 200, shrinking = ShrinkingMode.OFF)
    public void whoMayDoWhatIsWhatWasGrantedLast(@ForAll long seed) {
        // All tries share this object, but no state.
        new AccessPropertyTest().play(new Random(seed));
    }

    private void play(Random chance) {
        log.apply(new Command.RaiseFormat(Snapshot.KINDS_FORMAT));
        change(new UserChange.Add("root", ""));
        for (int step = 0; step < STEPS; step++) {
            act(chance, NAMES.get(chance.nextInt(NAMES.size())));
            if (chance.nextInt(10) == 0) {
                log.restart();
            }
            assertThat(log.machine().sessionCount()).isEqualTo(sessions.size());
            queued.forEach(
                    (acquire, name) -> {
                        String lock = acquire.lock().name().value();
                        assertThat(log.waits(acquire) && !mayAcquire(name, lock))
                                .as("%s waits for %s with %s", name, lock, rights.get(name))
                                .isFalse();
                    });
        }
    }

    private void act(Random chance, String name) {
        String prefix = PREFIXES.get(chance.nextInt(PREFIXES.size()));
        Right right = new Right(Right.Action.ACQUIRE, prefix);
        boolean isKnown = rights.containsKey(name);
        switch (isKnown ? chance.nextInt(12) : 0) {
            case 0 -> {
                change(
                        isKnown
                                ? new UserChange.Remove(name)
                                : new UserChange.Add(name, Login.hash("" + ++secrets)));
                if (isKnown) {
                    rights.remove(name);
                } else {
                    rights.put(name, new HashSet<>());
                }
                withdrawn(name);
            }
            case 1 -> {
                olderIds.put(name, log.machine().access().find(name).id());
                change(new UserChange.Renew(name, Login.hash("" + ++secrets)));
                withdrawn(name);
            }
            case 2, 3, 4 -> {
                change(new UserChange.Grant(name, right));
                rights.get(name).add(prefix);
            }
            case 5, 6 -> {
                change(new UserChange.Revoke(name, right));
                rights.get(name).remove(prefix);
            }
            case 7, 8 -> open(name);
            default -> acquire(LOCKS.get(chance.nextInt(LOCKS.size())));
        }
    }

    private void change(UserChange change) {
        assertThat(log.apply(new Command.ChangeUser(change))).isEqualTo(new Outcome.Done());
    }

    private void withdrawn(String name) {
        sessions.values().removeIf(name::equals);
    }

    private void open(String name) {
        Long older = olderIds.remove(name);
        if (older != null) {
            assertThat(log.apply(opening(older))).as("an open that comes late").isEqualTo(DENIED);
        }
        Command.OpenSession open = opening(log.machine().access().find(name).id());
        Outcome.SessionOpened opened = (Outcome.SessionOpened) log.apply(open);
        sessions.put(new TestSession(opened.session(), open.secret()), name);
    }

    private Command.OpenSession opening(long user) {
        return new Command.OpenSession(
                new SessionSecret(9, ++secrets), 10_000, new ClientMetadata("", "", 0), user);
    }

    private void acquire(String lock) {
        sessions.forEach(
                (session, name) -> {
                    Request.Acquire acquire = session.acquire(lock, ++owners);
                    queued.put(acquire, name);
                    assertThat(log.apply(acquire).equals(DENIED))
                            .as("%s acquires %s with %s", name, lock, rights.get(name))
                            .isEqualTo(!mayAcquire(name, lock));
                });
    }

    private boolean mayAcquire(String name, String lock) {
        return rights.getOrDefault(name, Set.of()).stream().anyMatch(lock::startsWith);
    }
}
