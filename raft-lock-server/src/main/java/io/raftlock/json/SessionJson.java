package io.raftlock.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionSummary;

/** Renders sessions as JSON. */
public final class SessionJson {
    private SessionJson() {}

    public static ObjectNode page(Response.Sessions page) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        ArrayNode sessions = json.putArray("sessions");
        page.sessions().forEach(session -> sessions.add(session(session)));
        return json.put("cursor", page.cursor().isEmpty() ? null : page.cursor());
    }

    public static ObjectNode session(SessionSummary session) {
        // The time since the leader last heard from the session, or null if it has not yet.
        Long silentMillis =
                session.silentMillis() == SessionSummary.NOT_HEARD ? null : session.silentMillis();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("id", session.id().toString());
        json.set("client", client(session.client()));
        return json.put("user", session.user())
                .put("ttlMillis", session.ttlMillis())
                .put("silentMillis", silentMillis)
                .put("holds", session.holds())
                .put("waits", session.waits())
                .put("ending", session.isEnding());
    }

    static ObjectNode client(ClientMetadata client) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("name", client.name())
                .put("host", client.host())
                .put("pid", client.pid());
    }
}
