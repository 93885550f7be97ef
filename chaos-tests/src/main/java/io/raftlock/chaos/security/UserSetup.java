package io.raftlock.chaos.security;

import com.fasterxml.jackson.databind.ObjectMapper;

import io.raftlock.chaos.net.Host;
import io.raftlock.chaos.net.Network;
import io.raftlock.chaos.node.NodeSettings;
import io.raftlock.harness.cluster.ClusterOperator;
import io.raftlock.harness.host.Await;
import io.raftlock.harness.host.Programs;
import io.raftlock.harness.host.Unchecked;
import io.raftlock.protocol.ClientMetadata;
import io.raftlock.protocol.ErrorCode;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.Right;
import io.raftlock.protocol.SessionSecret;
import io.raftlock.protocol.UserChange;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * A program that adds the users of a run. Then it verifies that each port of each node speaks TLS,
 * and that callers without TLS or without credentials are refused. It exits with 0 if all is so.
 */
public final class UserSetup {

    private static final Duration BOUND = Duration.ofSeconds(30);
    private static final Duration CONNECT_BOUND = Duration.ofSeconds(5);
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The first user may administer the cluster, so no client is that one. */
    private static final String FIRST_USER = "admin";

    /**
     * What to set up.
     *
     * @param users who may acquire all locks
     * @param administrators who may also release them by force and set quotas
     */
    public record Task(
            List<String> nodes,
            List<String> users,
            List<String> administrators,
            boolean hasRedis) {}

    private final Security security = Security.ofProcess();
    private final ClusterOperator operator;

    private UserSetup(List<String> nodes) {
        List<String> endpoints = nodes.stream().map(UserSetup::endpoint).toList();
        operator = new ClusterOperator(endpoints, NodeSettings.ADMIN_SECRET, security.tls());
    }

    /** Starts the program on a host from {@link Secrets#securing}. */
    public static Process start(Host host, Task task, Path output) {
        List<String> arguments = List.of(Unchecked.get(() -> JSON.writeValueAsString(task)));
        return Unchecked.get(
                new ProcessBuilder(host.java(Programs.SMALL_JVM, UserSetup.class, arguments))
                                .redirectErrorStream(true)
                                .redirectOutput(output.toFile())
                        ::start);
    }

    /**
     * Runs the program.
     *
     * @param args a {@link Task} as JSON
     */
    public static void main(String[] args) throws IOException {
        Task task = JSON.readValue(args[0], Task.class);
        UserSetup setup = new UserSetup(task.nodes());
        setup.change(new UserChange.Add(FIRST_USER, ""));
        task.users().forEach(user -> setup.add(user, new Right(Right.Action.ACQUIRE, "")));
        task.administrators().forEach(user -> setup.add(user, Right.ADMINISTER_ALL));
        setup.requireCredentials();
        for (String node : task.nodes()) {
            setup.requireTls(node, task.hasRedis());
        }
    }

    private static String endpoint(String node) {
        return node + ":" + Network.CLIENT_PORT;
    }

    private void add(String user, Right right) {
        Login login = security.loginOf(user);
        change(new UserChange.Add(user, login == null ? "" : Login.hash(login.secret())));
        change(new UserChange.Grant(user, right));
    }

    private void change(UserChange change) {
        askUntil(
                new Request.ChangeUser(NodeSettings.ADMIN_SECRET, change),
                Response.Done.class::isInstance);
    }

    private void requireCredentials() {
        ClientMetadata nobody = new ClientMetadata("nobody", "", 0);
        askUntil(
                new Request.OpenSession(new SessionSecret(1, 1), BOUND.toMillis(), nobody),
                answer ->
                        answer instanceof Response.Refused refused
                                && refused.code() == ErrorCode.DENIED);
    }

    /** A new leader refuses changes until it knows that all members can read them. */
    private void askUntil(Request request, Predicate<Response> isExpected) {
        Await.until(
                "the expected answer to " + request.kind(),
                BOUND,
                () -> isExpected.test(operator.askLeader(request)));
    }

    private void requireTls(String node, boolean hasRedis) {
        for (int port : List.of(Network.RAFT_PORT, Network.CLIENT_PORT, Network.ADMIN_PORT)) {
            awaitHandshake(node, port);
        }
        if (hasRedis) {
            awaitHandshake(node, Network.REDIS_PORT);
        }
        try {
            Security.NONE.connect(endpoint(node), CONNECT_BOUND).close();
        } catch (IOException refused) {
            return;
        }
        throw new IllegalStateException(node + " serves clients without TLS");
    }

    /** The node may still be starting, since a majority is enough for a leader. */
    private void awaitHandshake(String node, int port) {
        Await.until(
                "%s:%d completes a TLS handshake".formatted(node, port),
                BOUND,
                () -> {
                    try {
                        security.openSocket(node, port, CONNECT_BOUND).close();
                        return true;
                    } catch (IOException notYet) {
                        return false;
                    }
                });
    }
}
