package io.raftlock.chaos.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.server.lock.Grant;
import io.raftlock.server.lock.LockRecord;
import io.raftlock.server.lock.Snapshot;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** For any log, the ledger has the same final state as the state machine that created the log. */
class LedgerPropertyTest {
    @Property(tries = 300, shrinking = ShrinkingMode.OFF)
    void theLedgerKnowsWhoHoldsAndWhoWaitsAtTheEnd(@ForAll long seed) {
        Random random = new Random(seed);
        LogFixture log = new LogFixture();
        RandomLog.fill(log, random);
        Ledger ledger = Ledger.of(journals(log, random), Set.of(log.index()));

        Snapshot end = log.state().snapshot();
        assertThat(ledger.disagreements()).isEmpty();
        assertThat(ledger.disorder()).isEmpty();
        assertThat(ledger.anomalies()).isEmpty();
        assertThat(ledger.unreadable()).isEmpty();
        assertThat(ledger.digestAt(log.index())).contains(log.digest());
        assertThat(openHolds(ledger)).isEqualTo(holders(end));
        assertThat(openWaits(ledger)).isEqualTo(waiters(end));
        assertThat(
                        ledger.sessions().values().stream()
                                .filter(session -> session.how() == EndReason.NONE)
                                .map(SessionLife::id))
                .containsExactlyElementsOf(
                        end.sessions().stream().map(each -> each.id().value()).toList());
    }

    private static Map<Object, Long> openHolds(Ledger ledger) {
        return ledger.holds().values().stream()
                .flatMap(List::stream)
                .distinct()
                .filter(held -> held.how() == EndReason.NONE)
                .collect(Collectors.toMap(held -> holder(ledger, held), LoggedHold::token));
    }

    /** A reservation has no claim of its own, so the name of its lock stands for it. */
    private static Object holder(Ledger ledger, LoggedHold held) {
        boolean isDetached = ledger.detachedAt(held.claim()) != Long.MAX_VALUE;
        return held.isReservation() || isDetached ? held.claim().name() : held.claim();
    }

    private static Map<Object, Long> holders(Snapshot end) {
        return end.locks().stream()
                .flatMap(lock -> lock.holds().stream())
                .distinct()
                .collect(
                        Collectors.toMap(
                                hold -> hold.isReservation() ? hold.claim().name() : hold.claim(),
                                Grant::token));
    }

    private static Set<String> openWaits(Ledger ledger) {
        Set<String> open = new HashSet<>();
        ledger.waits()
                .forEach(
                        (lock, waits) ->
                                waits.stream()
                                        .filter(wait -> wait.how() == EndReason.NONE)
                                        .map(wait -> lock + wait.session() + "/" + wait.number())
                                        .forEach(open::add));
        return open;
    }

    private static Set<String> waiters(Snapshot end) {
        return end.locks().stream()
                .flatMap(LedgerPropertyTest::waiters)
                .collect(Collectors.toSet());
    }

    private static java.util.stream.Stream<String> waiters(LockRecord lock) {
        return lock.waiters().stream()
                .map(claim -> lock.name().value() + claim.session().value() + "/" + claim.number());
    }

    /**
     * Returns journals of nodes that start late, restart or install a snapshot, and a complete one.
     */
    private static List<JournalSource> journals(LogFixture log, Random random) {
        long end = log.index();
        long cut = 1 + random.nextInt((int) end);
        long back = 1 + random.nextInt((int) cut);
        return List.of(
                log.journal("n1-1", 1, cut),
                log.journal("n1-2", back, end),
                log.journal("n2-1", cut, end),
                log.journal("n3-1", 1, back),
                log.journal("n3-2", cut, cut));
    }
}
