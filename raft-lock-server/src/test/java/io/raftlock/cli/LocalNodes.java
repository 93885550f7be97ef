package io.raftlock.cli;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;
import io.raftlock.server.RaftLockServer;
import io.raftlock.server.TestNodes;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A cluster of real nodes in this process. */
final class LocalNodes implements AutoCloseable {
    private final List<RaftLockServer> nodes;
    private final List<String> addresses;

    /** Starts a node at each client address. */
    LocalNodes(Path folder, List<String> addresses) throws Exception {
        this(folder, addresses, addresses);
    }

    /**
     * @param advertised where the nodes tell clients that they are
     */
    LocalNodes(Path folder, List<String> addresses, List<String> advertised) throws Exception {
        this.addresses = addresses;
        List<Path> configs = new ArrayList<>();
        StringBuilder members = new StringBuilder("members:\n");
        for (int at = 0; at < addresses.size(); at++) {
            members.append(
                    "  - {id: n%d, raft: '%s', client: '%s'}\n"
                            .formatted(at + 1, TestPorts.unusedAddress(), advertised.get(at)));
        }
        for (int at = 0; at < addresses.size(); at++) {
            String id = "n" + (at + 1);
            String own =
                    "node-id: %s\ndata-dir: %s\nclient-address: %s\n"
                            .formatted(id, folder.resolve(id), addresses.get(at));
            configs.add(
                    Files.writeString(
                            folder.resolve(id + ".yaml"),
                            own + "admin-secret: only for tests\n" + members));
        }
        nodes = TestNodes.startTogether(configs);
        Await.until("a leader", Patience.LONG, () -> operator().run("sessions") == 0);
    }

    String endpoints() {
        return String.join(",", addresses);
    }

    /** Returns the program as somebody runs it who knows the nodes and their secret. */
    CapturedProgram operator() {
        return new CapturedProgram()
                .with("RAFT_LOCK_ENDPOINTS", endpoints())
                .with("RAFT_LOCK_ADMIN_SECRET", "only for tests");
    }

    RaftLockClient client(String name) {
        return TestNodes.client(endpoints()).clientName(name).build();
    }

    @Override
    public void close() {
        nodes.forEach(RaftLockServer::close);
    }
}
