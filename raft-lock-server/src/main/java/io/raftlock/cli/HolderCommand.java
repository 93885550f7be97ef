package io.raftlock.cli;

import io.raftlock.client.ClusterUnavailableException;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockDetails;
import io.raftlock.client.LockInfo;
import io.raftlock.client.LockRefusedException;
import io.raftlock.client.LockUser;
import io.raftlock.client.RaftLockClient;
import io.raftlock.client.RefusalCode;
import io.raftlock.client.internal.bridge.Descriptions;
import io.raftlock.protocol.LockName;
import io.raftlock.protocol.OneLine;
import io.raftlock.protocol.Request;
import io.raftlock.protocol.Response;
import io.raftlock.protocol.SessionId;
import io.raftlock.server.ExitCode;
import io.raftlock.server.config.PrintableText;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Asks the leader who holds a lock. */
@Command(
        name = "holder",
        description = {
            "Shows who holds a lock, or that it is free.",
            "Exits with 1 if there is no leader."
        },
        mixinStandardHelpOptions = true,
        footer = "  raft-lock holder orders/42")
final class HolderCommand implements Callable<Integer> {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Mixin private Output output = new Output();

    @Parameters(paramLabel = "LOCK", description = "Name of the lock.")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
        try {
            if (output.isJson()) {
                return showJson();
            }
            return showAsAdmin(output.out()) ? ExitCode.OK : show(cluster.clientBuilder());
        } catch (ClusterUnavailableException unavailable) {
            return cluster.isTlsOptional()
                    ? showWithoutTls()
                    : fail(unavailable, ExitCode.NO_LEADER);
        } catch (LockRefusedException | IllegalArgumentException invalid) {
            return fail(invalid, ExitCode.CANNOT_START);
        }
    }

    /** Retries in plaintext, for a cluster in which some nodes do not use TLS yet. */
    private int showWithoutTls() throws InterruptedException {
        try {
            return show(cluster.plaintextClientBuilder());
        } catch (ClusterUnavailableException unavailable) {
            return fail(unavailable, ExitCode.NO_LEADER);
        } catch (LockRefusedException refused) {
            return fail(refused, ExitCode.CANNOT_START);
        }
    }

    private int showJson() throws InterruptedException {
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            output.printIfJson(
                    LockView.fetchWithStoredState(leader, cluster.adminSecretIfAny(), name).json());
        }
        return ExitCode.OK;
    }

    private int show(RaftLockClient.Builder builder) throws InterruptedException {
        try (RaftLockClient client = builder.requestTimeout(TIMEOUT).build()) {
            cluster.checkEncryption(client, ExitCode.NO_LEADER);
            show(client, output.out());
        }
        return ExitCode.OK;
    }

    private int fail(RuntimeException failure, int code) {
        output.warn(OneLine.of(String.valueOf(failure.getMessage())));
        return code;
    }

    private void show(RaftLockClient client, PrintWriter out) throws InterruptedException {
        try {
            Optional<LockDetails> heldLock =
                    client.details(name).filter(lock -> !lock.holders().isEmpty());
            if (heldLock.isPresent()) {
                print(heldLock.get(), out);
            } else {
                try (LeaderCalls leader = cluster.openLeaderCalls()) {
                    // The preceding request needed no admin secret, so neither does this one.
                    showUnheld(leader, /* adminSecret= */ "", out);
                }
            }
        } catch (LockRefusedException refused) {
            if (refused.code() != RefusalCode.INCOMPATIBLE) {
                throw refused;
            }
            // The node runs an older version that does not support details(). Fall back to
            // describe(), which reports only the oldest holder.
            client.describe(name)
                    .map(HolderCommand::detailsOf)
                    .ifPresentOrElse(heldLock -> print(heldLock, out), () -> showFree(out));
        }
    }

    /**
     * Asks the leader directly if there is an admin secret, which a client cannot send. Returns
     * false if there is none, or if the cluster is too old for the request.
     */
    private boolean showAsAdmin(PrintWriter out) throws InterruptedException {
        String adminSecret = cluster.adminSecretIfAny();
        if (adminSecret.isEmpty()) {
            return false;
        }
        try (LeaderCalls leader = cluster.openLeaderCalls()) {
            return showAsAdmin(leader, adminSecret, out);
        }
    }

    private boolean showAsAdmin(LeaderCalls leader, String adminSecret, PrintWriter out)
            throws InterruptedException {
        LockName lockName = new LockName(name);
        Optional<Response> response =
                leader.askIfSupported(new Request.InspectLock(adminSecret, lockName));
        if (response.isEmpty()) {
            return false;
        }
        if (response.get() instanceof Response.LockDetails lock && !lock.holders().isEmpty()) {
            print(Descriptions.details(lockName, lock), out);
        } else if (response.get() instanceof Response.Refused refused) {
            throw new CommandException(ExitCode.CANNOT_START, refused.message());
        } else {
            showUnheld(leader, adminSecret, out);
        }
        return true;
    }

    private static LockDetails detailsOf(LockInfo heldLock) {
        LockUser holder =
                new LockUser(
                        Optional.of(heldLock.session()),
                        heldLock.clientName(),
                        heldLock.clientHost(),
                        heldLock.clientPid(),
                        heldLock.metadata(),
                        /* permits= */ 1,
                        Optional.of(heldLock.token()),
                        Optional.empty(),
                        Optional.empty());
        return new LockDetails(
                heldLock.name(),
                /* permits= */ 1,
                List.of(holder),
                /* holderCount= */ 1,
                /* waiters= */ List.of(),
                /* waiterCount= */ heldLock.waiters());
    }

    /**
     * Prints the state of a name that has no holders. A latch is not reported as free, because its
     * name cannot be locked.
     */
    private void showUnheld(LeaderCalls leader, String adminSecret, PrintWriter out)
            throws InterruptedException {
        LockView view = LockView.fetchWithStoredState(leader, adminSecret, name);
        if (view.isLatch()) {
            out.println(
                    view.isFree()
                            ? view.summaryLine()
                            : "%s is a closed latch, %d waiting"
                                    .formatted(
                                            PrintableText.quoted(name), view.lock().waiterCount()));
        } else {
            showFree(out);
        }
    }

    private void showFree(PrintWriter out) {
        out.println(PrintableText.quoted(name) + " is free");
    }

    private static void print(LockDetails lock, PrintWriter out) {
        LockUser oldestHolder = lock.holders().get(0);
        print(out, "lock", PrintableText.quoted(lock.name()));
        print(out, "client", PrintableText.quoted(oldestHolder.clientName()));
        print(out, "host", PrintableText.quoted(oldestHolder.clientHost()));
        print(out, "pid", oldestHolder.clientPid());
        print(out, "metadata", PrintableText.quoted(oldestHolder.metadata()));
        print(
                out,
                "session",
                oldestHolder
                        .session()
                        .map(SessionId::toString)
                        .orElse("none: the lock is reserved, and nobody holds it"));
        print(out, "token", oldestHolder.token().map(FencingToken::value).orElse(0L));
        print(out, "waiters", lock.waiterCount());
        oldestHolder.heldFor().ifPresent(time -> print(out, "held for", seconds(time)));
        oldestHolder.left().ifPresent(timeLeft -> print(out, "ends in", seconds(timeLeft)));
        if (lock.holderCount() > 1 || !lock.waiters().isEmpty()) {
            out.println();
            table(lock).lines().forEach(out::println);
        }
    }

    /** Returns a table of the holders, followed by the waiters in queue order. */
    private static TextTable table(LockDetails lock) {
        TextTable table =
                new TextTable(
                        List.of("STATE", "CLIENT", "HOST", "PID", "PERMITS", "METADATA"),
                        List.of("PID", "PERMITS"));
        lock.holders().forEach(user -> table.add(row("holds", user, lock.permits())));
        lock.waiters().forEach(user -> table.add(row("waits", user, lock.permits())));
        return table;
    }

    private static List<String> row(String state, LockUser user, int totalPermits) {
        return List.of(
                state,
                PrintableText.quoted(user.clientName()),
                PrintableText.quoted(user.clientHost()),
                String.valueOf(user.clientPid()),
                user.permits() == totalPermits ? "all" : String.valueOf(user.permits()),
                PrintableText.quoted(user.metadata()));
    }

    private static String seconds(Duration time) {
        return "%.1f s".formatted(time.toMillis() / 1_000.0);
    }

    private static void print(PrintWriter out, String label, Object value) {
        out.printf("%-10s%s%n", label, value);
    }
}
