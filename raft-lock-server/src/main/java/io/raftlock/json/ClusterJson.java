package io.raftlock.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;

import java.util.List;
import java.util.Locale;

/** Renders cluster members and user rights as JSON. */
public final class ClusterJson {
    private ClusterJson() {}

    public static ArrayNode members(List<Response.Member> members) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        members.forEach(member -> add(json, member));
        return json;
    }

    /** Returns the members, each with its reachability from the reporting node. */
    public static ArrayNode memberViews(List<Response.MemberView> members) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        members.forEach(view -> add(json, view.member()).put("reachable", view.isReachable()));
        return json;
    }

    private static ObjectNode add(ArrayNode json, Response.Member member) {
        return json.addObject()
                .put("id", member.addresses().id())
                .put("raft", member.addresses().raft())
                .put("client", member.addresses().client())
                .put("state", member.state().name());
    }

    public static ArrayNode rights(List<Right> rights) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        for (Right right : rights) {
            json.addObject()
                    .put("right", right.action().name().toLowerCase(Locale.ROOT))
                    .put("prefix", right.prefix());
        }
        return json;
    }
}
