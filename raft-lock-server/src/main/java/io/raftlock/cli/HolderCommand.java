package io.raftlock.cli;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.Credentials;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LockUser;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.TlsOptions;
import io.raftlock.protocol.Login;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.PrintableText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Asks the leader who holds a lock. */
@Command(
        name = "holder",
        description = {
            "Shows who holds a lock, or that it is free.",
            "Exits with 1 if no node leads."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock holder orders/42")
final class HolderCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Spec private @Nullable CommandSpec spec;

    @Mixin private @Nullable Targets targets;

    @ArgGroup(exclusive = false)
    private @Nullable UserOptions user;

    @Parameters(paramLabel = "LOCK", description = "Name of the lock.")
    private String name = "";

    @Override
    public Integer call() {
        Targets nodes = Objects.requireNonNull(targets);
        Optional<TlsOptions> tls = nodes.tls();
        try {
            return show(nodes, tls);
        } catch (ClusterUnavailableException unavailable) {
            return tls.isPresent() && nodes.isTlsOptional()
                    ? showWithoutTls(nodes)
                    : fail(unavailable, ExitCode.NO_LEADER);
        } catch (LockRefusedException | IllegalArgumentException wrong) {
            return fail(wrong, ExitCode.CANNOT_START);
        }
    }

    /** Not all nodes speak TLS yet. */
    private int showWithoutTls(Targets nodes) {
        try {
            return show(nodes, Optional.empty());
        } catch (ClusterUnavailableException unavailable) {
            return fail(unavailable, ExitCode.NO_LEADER);
        }
    }

    private int show(Targets nodes, Optional<TlsOptions> tls) {
        PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
        RaftLockClient.Builder builder =
                RaftLockClient.builder()
                        .endpoints(
                                nodes.resolve().stream()
                                        .map(endpoint -> endpoint.address().toString())
                                        .toArray(String[]::new))
                        .requestTimeout(TIMEOUT);
        tls.ifPresent(builder::tls);
        Login login = UserOptions.loginOf(user);
        if (login != null) {
            builder.credentials(new Credentials(login.user(), login.secret()));
        }
        try (RaftLockClient client = builder.build()) {
            show(client, out);
        }
        out.flush();
        return ExitCode.OK;
    }

    private int fail(RuntimeException why, int code) {
        Objects.requireNonNull(spec)
                .commandLine()
                .getErr()
                .println("raft-lock: " + why.getMessage());
        return code;
    }

    private void show(RaftLockClient client, PrintWriter out) {
        find(client)
                .filter(lock -> !lock.holders().isEmpty())
                .ifPresentOrElse(held -> print(held, out), () -> showFree(out));
    }

    private Optional<LockDetails> find(RaftLockClient client) {
        try {
            return client.details(name);
        } catch (LockRefusedException refused) {
            if (refused.code() != RefusalCode.INCOMPATIBLE) {
                throw refused;
            }
            // Nodes of an older version name the oldest holder alone.
            return client.describe(name).map(HolderCommand::detailsOf);
        }
    }

    private static LockDetails detailsOf(LockInfo held) {
        LockUser holder =
                new LockUser(
                        Optional.of(held.session()),
                        held.clientName(),
                        held.clientHost(),
                        held.clientPid(),
                        held.metadata(),
                        1,
                        Optional.of(held.token()),
                        Optional.empty(),
                        Optional.empty());
        return new LockDetails(held.name(), 1, List.of(holder), 1, List.of(), held.waiters());
    }

    private void showFree(PrintWriter out) {
        out.println(PrintableText.quoted(name) + " is free");
    }

    private static void print(LockDetails lock, PrintWriter out) {
        LockUser oldest = lock.holders().get(0);
        print(out, "lock", PrintableText.quoted(lock.name()));
        print(out, "client", PrintableText.quoted(oldest.clientName()));
        print(out, "host", PrintableText.quoted(oldest.clientHost()));
        print(out, "pid", oldest.clientPid());
        print(out, "metadata", PrintableText.quoted(oldest.metadata()));
        print(
                out,
                "session",
                oldest.session()
                        .map(SessionId::toString)
                        .orElse("none: the lock is reserved, and nobody holds it"));
        print(out, "token", oldest.token().map(FencingToken::value).orElse(0L));
        print(out, "waiters", lock.waiterCount());
        oldest.heldFor().ifPresent(time -> print(out, "held for", seconds(time)));
        oldest.left().ifPresent(time -> print(out, "ends in", seconds(time)));
        if (lock.holderCount() > 1 || !lock.waiters().isEmpty()) {
            out.println();
            table(lock).lines().forEach(out::println);
        }
    }

    /** Returns all holders, and then all that wait, in the order of the queue. */
    private static TextTable table(LockDetails lock) {
        TextTable table =
                new TextTable(
                        List.of("STATE", "CLIENT", "HOST", "PID", "PERMITS", "METADATA"),
                        List.of("PID", "PERMITS"));
        lock.holders().forEach(user -> table.add(row("holds", user, lock.permits())));
        lock.waiters().forEach(user -> table.add(row("waits", user, lock.permits())));
        return table;
    }

    private static List<String> row(String state, LockUser user, int all) {
        return List.of(
                state,
                PrintableText.quoted(user.clientName()),
                PrintableText.quoted(user.clientHost()),
                String.valueOf(user.clientPid()),
                user.permits() == all ? "all" : String.valueOf(user.permits()),
                PrintableText.quoted(user.metadata()));
    }

    private static String seconds(Duration time) {
        return "%.1f s".formatted(time.toMillis() / 1_000.0);
    }

    private static void print(PrintWriter out, String what, Object value) {
        out.printf("%-10s%s%n", what, value);
    }
}
