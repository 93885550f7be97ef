package io.raftlock.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.LockMode;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.LockParty;
import io.raftlock.protocol.LockSummary;
import io.raftlock.protocol.Response;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Renders locks as JSON. Fencing tokens are written as strings. Times are written as durations,
 * because only the nodes know the cluster clock.
 */
public final class LockJson {
    private LockJson() {}

    /** Returns the JSON for a free lock, which has no holders or waiters. */
    public static ObjectNode free(LockName name) {
        LockSummary freeLock =
                new LockSummary(name, LockMode.Kind.MUTEX, List.of(), 0, List.of(), 0);
        return lock(freeLock, 0).putNull("kind");
    }

    /** Returns the details of a lock that was looked up by name. */
    public static ObjectNode lock(LockName name, Response.LockDetails lock) {
        LockMode.Kind kind = lock.lockKind();
        ObjectNode json =
                lock(
                        new LockSummary(
                                name,
                                kind,
                                lock.holders(),
                                lock.holderCount(),
                                lock.waiters(),
                                lock.waiterCount()),
                        lock.clockMillis());
        if (kind == LockMode.Kind.SEMAPHORE || kind == LockMode.Kind.LATCH) {
            json.put("limit", lock.limit());
        }
        return json;
    }

    /** Returns a lock's summary, with durations relative to cluster time {@code clockMillis}. */
    public static ObjectNode lock(LockSummary lock, long clockMillis) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("name", lock.name().value());
        json.put("state", state(lock));
        json.put("kind", kind(lock.kind()));
        ArrayNode holders = json.putArray("holders");
        lock.holders().forEach(holder -> holders.add(holder(holder, clockMillis)));
        json.put("holderCount", lock.holderCount());
        ArrayNode waiters = json.putArray("waiters");
        lock.waiters()
                .forEach(
                        waiter ->
                                waiters.add(
                                        party(waiter)
                                                .put(
                                                        "waitedMillis",
                                                        ageMillis(waiter, clockMillis))));
        return json.put("waiterCount", lock.waiterCount());
    }

    public static ObjectNode page(Response.Locks page) {
        return locks(page.locks(), page.clockMillis())
                .put("cursor", page.cursor().isEmpty() ? null : page.cursor());
    }

    /** Returns the wait-for graph: the locks that have waiters, with their holders and waiters. */
    public static ObjectNode graph(Response.Waits waits) {
        return locks(waits.locks(), waits.clockMillis()).put("complete", waits.isComplete());
    }

    private static ObjectNode locks(List<LockSummary> locks, long clockMillis) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode array = json.putArray("locks");
        locks.forEach(lock -> array.add(lock(lock, clockMillis)));
        return json;
    }

    /**
     * Returns the lock's state: "free", "held", "cached", "reserved", or "awaited" if it has
     * waiters and no holder.
     */
    public static String state(LockSummary lock) {
        if (lock.holderCount() == 0) {
            return lock.waiterCount() == 0 ? "free" : "awaited";
        }
        if (lock.holders().stream().anyMatch(LockJson::isReservation)) {
            return "reserved";
        }
        return lock.holders().stream().anyMatch(LockParty::isCached) ? "cached" : "held";
    }

    public static String kind(LockMode.Kind kind) {
        return switch (kind) {
            case MUTEX -> "mutex";
            case READ_WRITE -> "read-write";
            case SEMAPHORE -> "semaphore";
            case LATCH -> "latch";
        };
    }

    /**
     * Returns the time left until a deadline on the cluster clock, or null if the deadline is 0
     * (none).
     */
    public static @Nullable Long leftMillis(long deadlineMillis, long clockMillis) {
        return deadlineMillis == 0 ? null : Math.max(0, deadlineMillis - clockMillis);
    }

    private static @Nullable Long ageMillis(LockParty party, long clockMillis) {
        return party.sinceMillis() == 0 ? null : Math.max(0, clockMillis - party.sinceMillis());
    }

    private static ObjectNode holder(LockParty holder, long clockMillis) {
        return party(holder)
                .put("token", Long.toString(holder.token()))
                .put("lastToken", Long.toString(holder.lastToken()))
                .put("cached", holder.isCached())
                .put("beingReleased", holder.isBeingReleased())
                .put("heldMillis", ageMillis(holder, clockMillis))
                .put("leftMillis", leftMillis(holder.untilMillis(), clockMillis));
    }

    /** Returns the fields that holders and waiters have in common. */
    private static ObjectNode party(LockParty party) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("session", isReservation(party) ? null : party.session().toString());
        json.set("client", SessionJson.client(party.client()));
        return json.put("metadata", party.metadata()).put("permits", party.permits());
    }

    /** Returns whether the party is a reservation, which belongs to no session. */
    public static boolean isReservation(LockParty party) {
        return party.session().value() == 0;
    }
}
