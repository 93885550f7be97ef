package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.LockJson;
import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.server.config.PrintableText;

import java.util.ArrayList;
import java.util.List;

/** One lock as the leader sees it at that time of the cluster clock. */
record LockView(LockSummary lock, long clockMillis, ObjectNode json) {
    static LockView ask(LeaderCalls leader, String secret, String text)
            throws InterruptedException {
        LockName name = new LockName(text);
        Response answer = leader.ask(new Request.InspectLock(secret, name));
        if (answer instanceof Response.LockFree) {
            return new LockView(
                    new LockSummary(name, LockMode.Kind.MUTEX, List.of(), 0, List.of(), 0),
                    0,
                    LockJson.free(name));
        }
        Response.LockDetails found = LeaderCalls.expect(answer, Response.LockDetails.class);
        return new LockView(
                new LockSummary(
                        name,
                        found.lockKind(),
                        found.holders(),
                        found.holderCount(),
                        found.waiters(),
                        found.waiterCount()),
                found.clockMillis(),
                LockJson.lock(name, found));
    }

    boolean isFree() {
        return lock.holderCount() == 0 && lock.waiterCount() == 0;
    }

    /** Returns the state in one line. */
    String sentence() {
        String state = state();
        if (!lock.holders().isEmpty()) {
            LockParty oldest = lock.holders().get(0);
            state += LockText.isReservation(oldest) ? "" : " by " + LockText.holders(lock);
            state += ", token " + oldest.token();
            state +=
                    oldest.untilMillis() == 0
                            ? ""
                            : ", " + LockText.left(oldest, clockMillis) + " left";
        }
        return lock.waiterCount() == 0 ? state : state + ", " + lock.waiterCount() + " waiting";
    }

    private String state() {
        return LockText.name(lock.name()) + " is " + LockJson.state(lock);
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
        for (int at = 0; at < lock.waiters().size(); at++) {
            table.add(row("waits " + (at + 1), lock.waiters().get(at)));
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
        int unlisted =
                lock.holderCount()
                        - lock.holders().size()
                        + lock.waiterCount()
                        - lock.waiters().size();
        if (unlisted > 0) {
            lines.add("and " + unlisted + " more");
        }
        return lines;
    }

    private List<String> row(String place, LockParty party) {
        String share =
                switch (lock.kind()) {
                    case MUTEX, LATCH -> "";
                    case READ_WRITE -> party.permits() == 1 ? " (read)" : " (write)";
                    case SEMAPHORE -> " (permits: " + party.permits() + ")";
                };
        boolean isWaiter = party.token() == 0;
        String age = LockText.heldFor(party, clockMillis);
        return List.of(
                place + share,
                isWaiter ? LockText.NONE : Long.toString(party.token()),
                isWaiter ? LockText.NONE : age,
                LockText.left(party, clockMillis),
                isWaiter ? age : LockText.NONE,
                LockText.party(party),
                party.metadata().isEmpty() ? "" : PrintableText.quoted(party.metadata()));
    }
}
