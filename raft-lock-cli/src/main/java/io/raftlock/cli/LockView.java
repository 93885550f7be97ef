package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.LockJson;
import io.raftlock.json.StoredJson;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.StoredSummary;
import io.raftlock.server.config.PrintableText;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The leader's view of one lock at cluster time {@code clockMillis}.
 *
 * @param permits how many permits the lock has
 * @param stored the latches, resized semaphores and reservations with the lock's name; filled only
 *     by {@link #fetchWithStoredState}, and only if the lock is free
 */
record LockView(
        LockSummary lock,
        int permits,
        long clockMillis,
        ObjectNode json,
        List<StoredSummary> stored) {
    /**
     * Like {@link #fetch}, but if the lock is free, also fetches the entries stored under its name.
     * These distinguish a latch or a resized semaphore from an unused name.
     */
    static LockView fetchWithStoredState(LeaderCalls leader, String secret, String lockName)
            throws InterruptedException {
        LockView view = fetch(leader, secret, lockName);
        if (!view.isFree()) {
            return view;
        }
        // The list is sorted by name, so exact matches come first.
        Request firstPageRequest =
                new Request.ListStored(secret, lockName, "", StoredSummary.Kind.values().length);
        return leader.ask(firstPageRequest) instanceof Response.Stored page
                ? view.withStoredEntries(page)
                : view;
    }

    private LockView withStoredEntries(Response.Stored page) {
        List<StoredSummary> matchingEntries =
                page.entries().stream().filter(entry -> entry.name().equals(lock.name())).toList();
        ObjectNode extendedJson = json.deepCopy();
        matchingEntries.forEach(
                entry ->
                        extendedJson
                                .withArrayProperty("stored")
                                .add(StoredJson.entry(entry, page.clockMillis())));
        return new LockView(lock, permits, clockMillis, extendedJson, matchingEntries);
    }

    /** Fetches the lock's holders and waiters from the leader. */
    static LockView fetch(LeaderCalls leader, String secret, String lockName)
            throws InterruptedException {
        LockName name = new LockName(lockName);
        Response answer = leader.ask(new Request.InspectLock(secret, name));
        if (answer instanceof Response.LockFree) {
            return new LockView(
                    new LockSummary(name, LockMode.Kind.MUTEX, List.of(), 0, List.of(), 0),
                    0,
                    0,
                    LockJson.free(name),
                    List.of());
        }
        Response.LockDetails details = LeaderCalls.expect(answer, Response.LockDetails.class);
        return new LockView(
                new LockSummary(
                        name,
                        details.lockKind(),
                        details.holders(),
                        details.holderCount(),
                        details.waiters(),
                        details.waiterCount()),
                details.limit(),
                details.clockMillis(),
                LockJson.lock(name, details),
                List.of());
    }

    boolean isFree() {
        return lock.holderCount() == 0 && lock.waiterCount() == 0;
    }

    boolean isLatch() {
        return lock.kind() == LockMode.Kind.LATCH
                || stored.stream().anyMatch(entry -> entry.kind() == StoredSummary.Kind.LATCH);
    }

    /** Returns the state in one line. */
    String summaryLine() {
        String state = state();
        if (!lock.holders().isEmpty()) {
            LockParty oldestHolder = lock.holders().get(0);
            state +=
                    LockJson.isReservation(oldestHolder)
                            ? LockText.releaseNote(oldestHolder)
                            : " by " + LockText.holders(lock);
            state += ", token " + oldestHolder.token();
            state +=
                    oldestHolder.untilMillis() == 0
                            ? ""
                            : ", " + LockText.timeLeft(oldestHolder, clockMillis) + " left";
        }
        return lock.waiterCount() == 0 ? state : state + ", " + lock.waiterCount() + " waiting";
    }

    private String state() {
        String state =
                stored.isEmpty()
                        ? LockJson.state(lock)
                        : stored.stream()
                                .map(LockView::describe)
                                .collect(Collectors.joining(", and "));
        return LockText.name(lock.name()) + " is " + state;
    }

    private static String describe(StoredSummary entry) {
        return switch (entry.kind()) {
            case LATCH ->
                    entry.remaining() == 0
                            ? "an open latch"
                            : "a closed latch with %d of %d counts left"
                                    .formatted(entry.remaining(), entry.count());
            case SEMAPHORE -> "a free semaphore whose permits were resized to " + entry.count();
            case RESERVATION -> "reserved";
        };
    }

    /** Returns the state, the holders, and the waiters in the order of the queue. */
    List<String> lines() {
        if (isFree()) {
            return List.of(state());
        }
        TextTable table =
                new TextTable(
                        List.of("PLACE", "TOKEN", "HELD", "LEFT", "WAITED", "WHO", "METADATA"),
                        List.of("TOKEN", "HELD", "LEFT", "WAITED"));
        lock.holders().forEach(holder -> table.add(row("holds", holder)));
        for (int index = 0; index < lock.waiters().size(); index++) {
            table.add(row("waits " + (index + 1), lock.waiters().get(index)));
        }
        List<String> lines = new ArrayList<>();
        lines.add(
                "%s (%s): %d holding, %d waiting"
                        .formatted(
                                state(),
                                LockJson.kind(lock.kind()),
                                lock.holderCount(),
                                lock.waiterCount()));
        lines.addAll(table.lines());
        int unlistedCount =
                lock.holderCount()
                        - lock.holders().size()
                        + lock.waiterCount()
                        - lock.waiters().size();
        if (unlistedCount > 0) {
            lines.add("and " + unlistedCount + " more");
        }
        return Collections.unmodifiableList(lines);
    }

    private List<String> row(String place, LockParty party) {
        String modeSuffix =
                switch (lock.kind()) {
                    case MUTEX, LATCH -> "";
                    case READ_WRITE -> party.permits() == 1 ? " (read)" : " (write)";
                    case SEMAPHORE -> " (permits: " + party.permits() + ")";
                };
        boolean isWaiter = party.token() == 0;
        String age = LockText.age(party, clockMillis);
        return List.of(
                place + modeSuffix,
                isWaiter ? LockText.NONE : Long.toString(party.token()),
                isWaiter ? LockText.NONE : age,
                LockText.timeLeft(party, clockMillis),
                isWaiter ? age : LockText.NONE,
                LockText.party(party),
                party.metadata().isEmpty() ? "" : PrintableText.quoted(party.metadata()));
    }
}
