package io.raftlock.bench.upgrade;

import io.raftlock.client.FencingToken;
import io.raftlock.client.LockException;
import io.raftlock.client.LockLostException;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.cluster.Distribution;
import io.raftlock.harness.host.Await;
import io.raftlock.protocol.Response.NodeStatus;
import io.raftlock.server.format.Formats;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** The {@code upgrade-from} command. */
@Command(
        name = "upgrade-from",
        mixinStandardHelpOptions = true,
        customSynopsis = "upgrade-from COMMIT [OPTIONS]",
        description = {
            "Fills a cluster of that commit with all kinds of state, and upgrades it to this build"
                    + " node by node, under load from the client of that commit. After each node,"
                    + " every member leads once, and the digests must agree. Then it restores a"
                    + " backup from before the upgrade and one from after it. The commit must"
                    + " be 0.5.0 or later.",
            "Exits with 1 at the first check that fails. Takes about five minutes."
        })
public final class UpgradeCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int ROUNDS_PER_LEADER = 500;
    private static final String PENDING = "upgrade pending";

    @Option(names = "--node-jar", required = true, hidden = true)
    private Path nodeJar = Path.of("");

    @Option(
            names = "--folder",
            paramLabel = "FOLDER",
            description =
                    "a new folder for the nodes' data and logs (default:"
                            + " benchmarks/target/upgrade-PID)")
    private Path folder =
            Path.of(System.getProperty("raftlock.bench.folder", "target/bench"))
                    .resolveSibling("upgrade-" + ProcessHandle.current().pid());

    @Option(
            names = "--hold-format",
            paramLabel = "FORMAT",
            description =
                    "hold this log format on all nodes from the start: upgrade, roll back, upgrade again and finalize")
    private int heldFormat;

    @Option(names = "--current-client", description = "use the client of this build")
    @SuppressWarnings("UnusedVariable") // the script chooses the class path
    private boolean usesCurrentClient;

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new UpgradeCommand()).execute(arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        folder = folder.toAbsolutePath().normalize();
        if (Files.exists(folder)) {
            System.err.printf("upgrade-from: %s exists: name a new folder%n", folder);
            return CommandLine.ExitCode.USAGE;
        }
        System.out.println(
                "client: "
                        + RaftLockClient.class.getProtectionDomain().getCodeSource().getLocation());
        try {
            check(new Distribution(nodeJar.toAbsolutePath()), Distribution.find());
        } catch (IllegalStateException | LockException | LockLostException e) {
            System.err.printf("upgrade-from: %s%nThe logs are in %s%n", e.getMessage(), folder);
            return FAILED;
        }
        System.out.println("upgrade-from: all checks passed");
        return 0;
    }

    private void check(Distribution old, Distribution current)
            throws IOException, InterruptedException {
        DurableState durable;
        FencingToken lastToken;
        try (MixedCluster cluster = new MixedCluster(folder.resolve("upgraded"))) {
            cluster.holdFormat(heldFormat);
            cluster.startAll(old);
            durable = DurableState.create(cluster, old);
            RaftLockClient.Builder clients = cluster.client().credentials(durable.user());
            try (HeldState held = new HeldState(clients);
                    MixedLoad load = new MixedLoad(clients)) {
                new Upgrade(cluster, clients, held, load, folder).run(old, current, heldFormat);
            }
            durable.verify(cluster);
            lastToken = nextToken(clients);
        }
        List<String> backups = new ArrayList<>(List.of("before", "after"));
        if (heldFormat != 0) {
            backups.add("held");
        }
        for (String backup : backups) {
            try (MixedCluster cluster = new MixedCluster(folder.resolve("restored-" + backup))) {
                boolean isHeld = backup.equals("held");
                if (isHeld) {
                    cluster.holdFormat(heldFormat);
                }
                // The holders of the long reservations are gone, so only leases must end.
                cluster.command(
                        current,
                        "restore",
                        backupFile(folder, backup),
                        "--grace=" + MixedCluster.SESSION_TTL.toSeconds() + "s");
                cluster.startAll(isHeld ? old : current);
                durable.verify(cluster);
                FencingToken token = nextToken(cluster.client().credentials(durable.user()));
                Expect.that(token.compareTo(lastToken) > 0, "tokens rise after a restore");
                print("restored the backup from " + backup, cluster.awaitEqualDigests());
            }
        }
    }

    /** Takes a lock that was held at the time of both backups. */
    private static FencingToken nextToken(RaftLockClient.Builder clients) {
        try (RaftLockClient client = clients.build()) {
            return Expect.completes(client.lock("held/mutex").acquireAsync(), "the mutex is free")
                    .token();
        }
    }

    private static String backupFile(Path folder, String name) {
        return folder.resolve(name + ".backup").toString();
    }

    private static void print(String step, NodeStatus status) {
        System.out.printf(
                Locale.ROOT,
                "%s: all nodes have digest %s at entry %,d%n",
                step,
                status.digest(),
                status.appliedIndex());
    }

    /** The steps that run under load. */
    private record Upgrade(
            MixedCluster cluster,
            RaftLockClient.Builder clients,
            HeldState held,
            MixedLoad load,
            Path folder) {

        void run(Distribution old, Distribution current, int heldFormat)
                throws InterruptedException {
            lead(0, "n1", old);
            cluster.command(old, "backup", backupFile(folder, "before"));
            if (heldFormat != 0) {
                upgradeAndRollBack(old, current);
            }
            int upgraded = 0;
            for (String id : MixedCluster.IDS) {
                cluster.restart(id, current);
                upgraded++;
                for (String leader : MixedCluster.IDS) {
                    lead(upgraded, leader, current);
                }
            }
            // Without a newer format, no upgrade is pending.
            if (heldFormat != 0 && heldFormat < Formats.NEWEST) {
                finalizeUpgrade(current);
            }
            cluster.command(current, "backup", backupFile(folder, "after"));
            // From a snapshot and a log in the new format.
            cluster.restart("n1", current);
            print("restarted n1", load.paused(cluster::awaitEqualDigests));
            held.verify();
            load.stop();
            held.release();
            print(
                    String.format(
                            Locale.ROOT, "released all, after %,d rounds of load", load.rounds()),
                    cluster.awaitEqualDigests());
        }

        private void upgradeAndRollBack(Distribution old, Distribution current)
                throws InterruptedException {
            MixedCluster.IDS.forEach(id -> cluster.restart(id, current));
            lead(3, "n2", current);
            cluster.command(current, "backup", backupFile(folder, "held"));
            // At a start, RocksDB turns its log into table files, which the old build must read.
            MixedCluster.IDS.forEach(id -> cluster.restart(id, current));
            System.out.println("rolling back");
            MixedCluster.IDS.forEach(id -> cluster.restart(id, old));
            lead(0, "n3", old);
        }

        private void finalizeUpgrade(Distribution current) throws InterruptedException {
            Expect.that(
                    cluster.command(current, "status").contains(PENDING), "the upgrade is pending");
            System.out.println(cluster.command(current, "finalize-upgrade").strip());
            Expect.that(
                    !cluster.command(current, "status").contains(PENDING), "the upgrade is final");
            lead(3, "n1", current);
        }

        private void lead(int upgraded, String leader, Distribution commands)
                throws InterruptedException {
            cluster.makeLeader(leader, commands);
            long rounds = load.rounds() + ROUNDS_PER_LEADER;
            Await.until("the load continues", Expect.BOUND, () -> load.rounds() >= rounds);
            print(
                    "%d of 3 upgraded, %s leads".formatted(upgraded, leader),
                    load.paused(cluster::awaitEqualDigests));
            String prefix = "probe/" + rounds + "/" + leader + "/";
            try (Probes probes = new Probes(cluster, clients, prefix)) {
                System.out.println("  " + String.join("; ", load.paused(probes::run)));
            }
            held.verify();
        }
    }
}
