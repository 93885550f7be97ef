package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.ClusterJson;
import io.raftlock.protocol.MemberAddresses;
import io.raftlock.protocol.Response.Member;

import java.util.List;

/** Renders the members as a table or as JSON. */
record MemberList(ReplicatedMembers members) {

    List<String> table() {
        TextTable table = new TextTable(List.of("ID", "RAFT", "CLIENT", "STATE"), List.of());
        for (Member member : members.entries()) {
            MemberAddresses addresses = member.addresses();
            table.add(
                    List.of(
                            addresses.id(),
                            addresses.raft(),
                            addresses.client(),
                            member.state().name()));
        }
        return table.lines();
    }

    ObjectNode json() {
        ObjectNode root = JsonText.object();
        root.put("version", members.version());
        root.set("members", ClusterJson.members(members.entries()));
        return root;
    }
}
