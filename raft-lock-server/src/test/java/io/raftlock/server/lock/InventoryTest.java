package io.raftlock.server.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.SessionSummary;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Lists of locks and sessions. */
class InventoryTest {
    private final TestLog log = TestLog.inFormat(Snapshot.RECALLS_FORMAT);
    private final TestSession a = log.open();
    private final TestSession b = log.open();

    private final List<String> names = IntStream.range(0, 3_000).mapToObj(at -> "n" + at).toList();

    private void visit(Consumer<Inventory> reader) {
        reader.accept(log.machine().inventory());
    }

    @Test
    void aPageNamesNoHolderWhoseSessionHasEndedBetweenItsReads() {
        log.applyEntry(
                a.acquire("gone"),
                a.acquire("anew"),
                a.acquire("passed"),
                b.acquire("passed"),
                b.acquire("kept"));
        Iterator<Runnable> afterEachRead =
                List.<Runnable>of(
                                () -> log.applyEntry(a.close(), Command.of(b.acquire("anew"))),
                                () -> log.apply(b.acquire("kept", 2)))
                        .iterator();
        List<LockSummary> listed = new ArrayList<>();
        LockScan.read(
                        0,
                        reader -> {
                            visit(reader);
                            afterEachRead.next().run();
                        })
                .offer(name -> true, listed::add);

        assertThat(listed).map(lock -> lock.name().value()).containsExactly("passed", "kept");
        assertThat(listed).map(LockSummary::waiterCount).containsOnly(0);
        assertThat(listed)
                .map(lock -> lock.holders().get(0).token())
                .containsExactly(log.hold("passed").token(), log.hold("kept").token());
    }

    @Test
    void eachLockThatStaysIsListedOnceThoughThoseAtTheCursorGo() {
        log.applyEntry(names.stream().map(a::acquire).map(Command::of).toArray(Command[]::new));
        List<String> listed = new ArrayList<>();
        OptionalLong next = OptionalLong.of(0);
        for (int page = 1; next.isPresent() && page < 100; page++) {
            int end = page * 170;
            next =
                    LockScan.read(next.getAsLong(), this::visit)
                            .offer(
                                    name -> true,
                                    lock -> listed.size() < end && listed.add(lock.name().value()));
            String last = listed.get(listed.size() - 1);
            log.apply(a.release(last, log.hold(last).token()));
        }
        assertThat(listed).isEqualTo(names);
    }

    @Test
    void aSearchForARarePrefixLooksAtABoundedNumber() {
        log.applyEntry(names.stream().map(a::acquire).map(Command::of).toArray(Command[]::new));
        List<LockName> visited = new ArrayList<>();
        assertThat(LockScan.read(0, this::visit).offer(name -> !visited.add(name), lock -> true))
                .isPresent();
        assertThat(visited).hasSize(LockScan.MAX_LOCKS);
    }

    @Test
    void theLongestQueueIsKnownAndComesFirst() {
        Request.Acquire last = b.acquire("y", 2);
        log.applyEntry(
                a.acquire("x"),
                a.acquire("y"),
                a.acquire("z"),
                b.acquire("x"),
                b.acquire("y"),
                last);
        log.restart();
        List<LockSummary> awaited = new ArrayList<>();
        assertThat(log.machine().inventory().awaited(name -> true, 1, awaited::add)).isTrue();
        assertThat(awaited).extracting(LockSummary::waiterCount).containsExactly(2, 1);
        assertThat(awaited.get(0).waiters()).hasSize(1);
        assertThat(log.machine().inventory().awaited(name -> true, 1, lock -> false)).isFalse();
        assertThat(log.machine().longestQueue()).isEqualTo(2);
        log.apply(b.cancel(last));
        assertThat(log.machine().longestQueue()).isOne();
        log.apply(a.close());
        assertThat(log.machine().longestQueue()).isZero();
    }

    @Test
    void sessionsComeInPagesWithTheirCounts() {
        log.applyEntry(a.acquire("x"), b.acquire("x"), b.acquire("y"), b.acquire("z"));
        List<SessionSummary> listed = new ArrayList<>();
        Inventory inventory = log.machine().inventory();
        long next =
                inventory
                        .sessions(0, id -> 5L, session -> listed.isEmpty() && listed.add(session))
                        .orElseThrow();
        assertThat(inventory.sessions(next, id -> 5L, listed::add)).isEmpty();
        assertThat(listed).extracting(SessionSummary::holds).containsExactly(1, 2);
        assertThat(listed).extracting(SessionSummary::waits).containsExactly(0, 1);
    }
}
