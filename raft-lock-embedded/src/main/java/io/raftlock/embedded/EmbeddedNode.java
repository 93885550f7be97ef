package io.raftlock.embedded;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * A cluster node that runs inside this application. Three instances of a service can form their own
 * cluster:
 *
 * <pre>{@code
 * EmbeddedNode node = EmbeddedNode.builder()
 *         .nodeId("n1")
 *         .member("n1", "app-1.example:7101", "app-1.example:7401")
 *         .member("n2", "app-2.example:7101", "app-2.example:7401")
 *         .member("n3", "app-3.example:7101", "app-3.example:7401")
 *         .dataDirectory(Path.of("/var/lib/billing/raft-lock"))
 *         .option("insecure", "true") // on a private network; otherwise set up TLS and users
 *         .option("bootstrap", System.getenv().getOrDefault("FIRST_DEPLOYMENT", "false"))
 *         .onFailure(failure -> alert(failure.getMessage()))
 *         .start();
 * RaftLockClient client = RaftLockClient.builder().endpoints(node.endpoints()).build();
 * }</pre>
 *
 * <p>The node has its own class loader with its own libraries, and logs through the application's
 * SLF4J. It installs no signal handlers. After a fatal error the node stops, but never terminates
 * the process. Close the client before the node.
 */
public final class EmbeddedNode implements AutoCloseable {
    private final HostedNode node;
    private final List<String> endpoints;
    private final Runnable afterClose;

    private EmbeddedNode(HostedNode node, List<String> endpoints, Runnable afterClose) {
        this.node = node;
        this.endpoints = List.copyOf(endpoints);
        this.afterClose = afterClose;
    }

    /** Returns a builder without any settings. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the client addresses of all configured members, this node's first, in the form that
     * {@code RaftLockClient.builder().endpoints} accepts.
     */
    public String[] endpoints() {
        return endpoints.toArray(String[]::new);
    }

    /**
     * Returns whether this node is the leader or reaches it. If not, the cluster may still serve
     * clients at the other nodes.
     */
    public boolean isServing() {
        return node.isServing();
    }

    /** Returns a human-readable line about this node's state, such as {@code n1 follows n2}. */
    public String status() {
        return node.status();
    }

    /**
     * Stops the node within ten seconds. If it is the leader, another node takes over at once. Its
     * data is kept, and the node can be started again.
     */
    @Override
    public void close() {
        node.close();
        afterClose.run();
    }

    @Override
    public String toString() {
        return "EmbeddedNode[" + status() + "]";
    }

    /** Settings of a node. */
    public static final class Builder {
        private final Map<String, String> options = new LinkedHashMap<>();
        private final List<Member> members = new ArrayList<>();
        private Consumer<? super EmbeddedNodeException> failureListener = failure -> {};
        private boolean isTemporary;

        private record Member(String id, String raftAddress, String clientAddress) {}

        private Builder() {}

        /** Sets which of the members this node is. */
        public Builder nodeId(String id) {
            return option("node-id", id);
        }

        /** Sets the name of the cluster, the same on all nodes. Default: {@code raft-lock}. */
        public Builder cluster(String name) {
            return option("cluster", name);
        }

        /**
         * Adds a member of the cluster. All nodes have the same members, preferably three or five.
         *
         * @param raftAddress {@code host:port} at which the other nodes reach it
         * @param clientAddress {@code host:port} at which clients reach it
         */
        public Builder member(String id, String raftAddress, String clientAddress) {
            members.add(
                    new Member(
                            Objects.requireNonNull(id, "id"),
                            Objects.requireNonNull(raftAddress, "raftAddress"),
                            Objects.requireNonNull(clientAddress, "clientAddress")));
            return this;
        }

        /**
         * Sets this node's own data directory, which must survive restarts of the application: a
         * node that comes back without its data is refused by its cluster.
         */
        public Builder dataDirectory(Path directory) {
            return option("data-dir", directory.toAbsolutePath().toString());
        }

        /**
         * Sets any other configuration key listed in {@code docs/operate/configuration.md}, such as
         * {@code session.min-ttl}.
         */
        public Builder option(String key, String value) {
            options.put(
                    Objects.requireNonNull(key, "key"),
                    Objects.requireNonNull(
                            value, () -> "the value of the option " + key + " is null"));
            return this;
        }

        /**
         * Makes this node a single-node cluster, for tests and evaluation. It runs on free ports of
         * the loopback interface, with a directory that {@link EmbeddedNode#close} deletes. Members
         * and a directory that are set explicitly take precedence.
         *
         * <p>Unless it has other members, the node issues higher fencing tokens after each start
         * than all earlier temporary nodes and test clusters on this machine, so a database can
         * keep its fences between runs.
         */
        public Builder temporary() {
            isTemporary = true;
            return this;
        }

        /**
         * Sets a listener that is notified if the node stops on its own because its disk is full or
         * broken, its data is damaged, or it was removed from its cluster. It is called once, on a
         * dedicated thread, after the node has stopped. The other nodes keep running; the
         * application can start this one again.
         */
        public Builder onFailure(Consumer<? super EmbeddedNodeException> listener) {
            failureListener = Objects.requireNonNull(listener, "listener");
            return this;
        }

        /**
         * Starts the node, and returns once it is running. A new cluster begins when all its
         * members have been started with the option {@code bootstrap}; this method does not wait
         * for them.
         *
         * @throws EmbeddedNodeException if the node cannot start. Its cause is an {@link
         *     IllegalArgumentException} if a setting is unknown, missing or malformed, as when
         *     other machines can reach a node that has neither {@code tls} nor {@code insecure}
         */
        public EmbeddedNode start() {
            TemporaryNode temporary = isTemporary ? TemporaryNode.create() : null;
            try {
                return start(temporary);
            } catch (RuntimeException | Error failure) {
                if (temporary != null) {
                    temporary.delete();
                }
                throw failure;
            }
        }

        private EmbeddedNode start(@Nullable TemporaryNode temporary) {
            Map<String, String> all = new LinkedHashMap<>();
            List<Member> nodes = new ArrayList<>(members);
            if (temporary != null) {
                all.put("node-id", TemporaryNode.ID);
                all.put("bootstrap", "true");
                all.put("data-dir", temporary.directory().toString());
                if (nodes.isEmpty()) {
                    nodes.add(
                            new Member(
                                    options.getOrDefault("node-id", TemporaryNode.ID),
                                    temporary.raftAddress(),
                                    temporary.clientAddress()));
                }
            }
            all.putAll(options);
            for (int i = 0; i < nodes.size(); i++) {
                String key = "members[" + i + "].";
                all.put(key + "id", nodes.get(i).id());
                all.put(key + "raft", nodes.get(i).raftAddress());
                all.put(key + "client", nodes.get(i).clientAddress());
            }
            return new EmbeddedNode(
                    HostedNode.start(all, isTemporary, this::failed),
                    endpoints(nodes, all.get("node-id")),
                    temporary == null ? () -> {} : temporary::delete);
        }

        private static List<String> endpoints(List<Member> members, @Nullable String first) {
            List<String> endpoints = new ArrayList<>();
            for (Member member : members) {
                endpoints.add(
                        member.id().equals(first) ? 0 : endpoints.size(), member.clientAddress());
            }
            return endpoints;
        }

        private void failed(String what, Throwable cause) {
            Thread.currentThread().setContextClassLoader(EmbeddedNode.class.getClassLoader());
            failureListener.accept(new EmbeddedNodeException(what, cause));
        }
    }
}
