package io.raftlock.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;

import io.raftlock.json.ClusterJson;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Response.User;
import io.raftlock.protocol.Right;
import io.raftlock.server.config.PrintableText;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Renders the users and their rights as a table or as JSON.
 *
 * @param secretOnly the names of the users for whom a certificate is refused
 */
record UserList(List<User> users, Set<String> secretOnly) {

    static UserList read(LeaderCalls leader, String secret) throws InterruptedException {
        List<User> users = new ArrayList<>();
        Set<String> secretOnly = new HashSet<>();
        List<User> page;
        do {
            String cursor = users.isEmpty() ? "" : users.getLast().name();
            Response answer = leader.ask(new Request.ListUsers(secret, cursor));
            if (answer instanceof Response.MarkedUsers marked) {
                secretOnly.addAll(marked.secretOnly());
                answer = marked.page();
            }
            page = LeaderCalls.expect(answer, Response.Users.class).users();
            users.addAll(page);
        } while (!page.isEmpty());
        return new UserList(users, secretOnly);
    }

    List<String> table() {
        if (users.isEmpty()) {
            return List.of("there are no users: everyone may use all locks");
        }
        TextTable table = new TextTable(List.of("USER", "CREDENTIAL", "MAY"), List.of());
        for (User user : users) {
            table.add(
                    List.of(
                            user.name(),
                            credentialType(user) + (acceptsBoth(user) ? " or certificate" : ""),
                            rights(user.rights())));
        }
        return table.lines();
    }

    ObjectNode json() {
        ObjectNode root = JsonText.object();
        root.putArray("users");
        for (User user : users) {
            ObjectNode node = root.withArray("users").addObject();
            node.put("name", user.name());
            node.put("shows", credentialType(user));
            if (acceptsBoth(user)) {
                node.put("certificateReplacesSecret", true);
            }
            node.set("rights", ClusterJson.rights(user.rights()));
        }
        return root;
    }

    private boolean acceptsBoth(User user) {
        return user.hasSecret() && !secretOnly.contains(user.name());
    }

    private static String credentialType(User user) {
        // The user "anyone" stands for unauthenticated callers.
        if (user.name().equals("anyone")) {
            return "nothing";
        }
        return user.hasSecret() ? "secret" : "certificate";
    }

    static String rights(List<Right> rights) {
        return rights.isEmpty()
                ? "do nothing"
                : rights.stream()
                        .map(right -> LockText.word(right.action()) + " " + describeScope(right))
                        .collect(Collectors.joining(", "));
    }

    private static String describeScope(Right right) {
        return right.prefix().isEmpty() ? "everything" : PrintableText.quoted(right.prefix());
    }
}
