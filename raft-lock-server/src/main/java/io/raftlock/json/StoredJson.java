package io.raftlock.json;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.StoredSummary;

import java.util.Locale;

/**
 * Renders <em>stored entries</em> as JSON: latches, resized semaphores and reservations, which
 * outlive their sessions.
 */
public final class StoredJson {
    private StoredJson() {}

    /**
     * Returns a stored entry, with its remaining time relative to cluster time {@code clockMillis}.
     */
    public static ObjectNode entry(StoredSummary entry, long clockMillis) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("name", entry.name().value());
        json.put("kind", kind(entry.kind()));
        json.put("client", entry.client().isEmpty() ? null : entry.client());
        if (entry.kind() == StoredSummary.Kind.LATCH) {
            json.put("count", entry.count()).put("remaining", entry.remaining());
        } else if (entry.kind() == StoredSummary.Kind.SEMAPHORE) {
            json.put("permits", entry.count());
        }
        return json.put("leftMillis", LockJson.leftMillis(entry.deadlineMillis(), clockMillis));
    }

    public static String kind(StoredSummary.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
