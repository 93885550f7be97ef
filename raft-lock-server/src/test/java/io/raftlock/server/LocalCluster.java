package io.raftlock.server;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.NodeConnection;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.UserChange;
import io.raftlock.server.api.ApiCluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * An {@link ApiCluster} of three as operators see it, by the ids of its nodes, and with clients.
 */
public final class LocalCluster implements AutoCloseable {
    public static final String ADMIN_SECRET = ApiCluster.ADMIN_SECRET;
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final ApiCluster nodes;
    private final Set<String> running = new TreeSet<>(IDS);
    private final List<RaftLockClient> clients = new ArrayList<>();

    /** Starts the nodes, with further lines in their configuration, and waits for a leader. */
    public LocalCluster(Path folder, String... yaml) throws Exception {
        nodes = new ApiCluster(folder, IDS.size(), String.join("\n", yaml));
    }

    /** Starts the nodes that were stopped. */
    public void start() {
        nodes.heal();
        running.addAll(IDS);
    }

    public void stop(String id) {
        nodes.abort(IDS.indexOf(id));
        running.remove(id);
    }

    public List<String> running() {
        return List.copyOf(running);
    }

    public String leader() {
        return IDS.get(nodes.leader());
    }

    public String follower() {
        String leader = leader();
        return running.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    public String apiUrl(String id) {
        return nodes.url(IDS.indexOf(id));
    }

    public String adminAddress(String id) {
        return nodes.config(IDS.indexOf(id)).adminAddress().orElseThrow().toString();
    }

    private String clientAddress(String id) {
        return nodes.config(IDS.indexOf(id)).clientAddress().toString();
    }

    /** Returns a client that lives until {@link #closeClients}. */
    public RaftLockClient client(String name) {
        RaftLockClient client =
                RaftLockClient.builder()
                        .endpoints(IDS.stream().map(this::clientAddress).toArray(String[]::new))
                        .clientName(name)
                        .requestTimeout(Patience.LONG)
                        .build();
        clients.add(client);
        return client;
    }

    public NodeConnection connectToLeader() throws IOException {
        return NodeConnection.open(clientAddress(leader()), Patience.LONG);
    }

    public void change(UserChange change) throws IOException {
        try (NodeConnection leader = connectToLeader()) {
            NodeConnection.as(
                    Response.Done.class, leader.call(new Request.ChangeUser(ADMIN_SECRET, change)));
        }
    }

    public void closeClients() {
        clients.forEach(RaftLockClient::close);
        clients.clear();
    }

    @Override
    public void close() {
        closeClients();
        nodes.close();
    }
}
