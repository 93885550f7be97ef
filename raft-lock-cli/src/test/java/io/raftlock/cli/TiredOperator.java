package io.raftlock.cli;

import io.raftlock.cli.Machines.Machine;
import io.raftlock.harness.host.Await;
import io.raftlock.server.Patience;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Plays one random sequence of commands on a cluster, on any node, twice or interrupted, and then
 * repairs the cluster by the runbook.
 *
 * <p>Two things are never done, because no node could notice them: starting the last of n1 to n3
 * when all three are empty and may bootstrap, and starting a node of a cluster that was replaced
 * while no node of its successor runs.
 */
final class TiredOperator implements AutoCloseable {
    private static final int STEPS = 16;
    private static final Duration GRACE = Duration.ofSeconds(10);

    final List<String> history = new ArrayList<>();
    final List<String> violations = new ArrayList<>();

    /** How often each thing has happened. */
    final Map<String, Integer> counts = new TreeMap<>();

    private final Random random;
    private final Path folder;
    private final Machines machines;
    private final boolean mayBootstrap;
    private final List<Path> backups = new ArrayList<>();
    private final Holders holders;

    // Ids of clusters, guarded by this.
    private final Map<String, Long> upSinceNanos = new HashMap<>();
    private final Set<String> pastGrace = new HashSet<>();
    private final Set<String> replaced = new HashSet<>();

    TiredOperator(long seed, Path folder) throws IOException {
        this.folder = folder;
        random = new Random(new Random(seed).nextLong());
        mayBootstrap = random.nextBoolean();
        machines = new Machines(folder);
        holders =
                new Holders(machines.all.stream().map(node -> node.client).toList(), this::granted);
    }

    void play() throws IOException, InterruptedException {
        machines.bootstrap();
        machines.configure(mayBootstrap);
        Await.until("a holder", Patience.LONG, holders::hasHolder);
        backUp(machines.get(1), -1);
        for (int step = 0; step < STEPS; step++) {
            step(machines.all.get(random.nextInt(10) == 0 ? 3 : random.nextInt(3)));
            pass(Duration.ofMillis(random.nextInt(800)), () -> false);
            checkStatus(machines.all.get(random.nextInt(4)));
        }
        repair();
        counts.put("grants", holders.grants());
    }

    private void step(Machine node) throws InterruptedException {
        Machine other = machines.all.get(random.nextInt(4));
        switch (random.nextInt(20)) {
            case 0, 1 -> stop(node);
            case 2, 3 -> start(node);
            case 4, 5, 6 -> {
                for (int at = 0; at < 3; at++) {
                    start(machines.get(1 + (machines.all.indexOf(node) + at) % 3));
                }
            }
            case 7 -> wipe(node);
            case 8 -> backUp(node, patienceMillis());
            case 9 -> found(node, random.nextBoolean());
            case 10, 11, 12 -> {
                machines.all.forEach(this::stop);
                found(node, random.nextBoolean());
                if (random.nextInt(3) == 0) {
                    found(other, random.nextBoolean());
                }
            }
            case 13 -> {
                wipe(node);
                start(node);
            }
            case 14 -> change(other, "remove", node.id);
            case 15 -> {
                wipe(node);
                change(other, "replace", node.id);
                start(node);
            }
            case 16 -> {
                start(other);
                change(node, "add", other.id, "--raft", other.raft, "--client", other.client);
            }
            default -> {
                start(node);
                history.add("wait for a grant");
                int before = holders.grants();
                pass(GRACE.plusSeconds(3), () -> holders.grants() > before);
            }
        }
    }

    private void stop(Machine node) {
        boolean isKilled = random.nextBoolean();
        if (node.isRunning()) {
            history.add((isKilled ? "kill " : "stop ") + node);
            observe();
            if (isKilled) {
                node.kill();
            } else {
                node.stop();
            }
            observe();
        }
    }

    private void wipe(Machine node) {
        stop(node);
        history.add("wipe " + node);
        node.wipe();
    }

    private void start(Machine node) {
        if (node.isRunning()) {
            return;
        }
        if (wouldBootstrap(node) || wouldMissSuccessor(node)) {
            count("starts left out");
            return;
        }
        boolean wasSuperseded = node.isSuperseded();
        node.start();
        observe();
        history.add("start " + node + " " + node.lastWords);
        if (!wasSuperseded && node.isSuperseded()) {
            count("nodes superseded at their start");
        }
    }

    private boolean wouldBootstrap(Machine node) {
        return mayBootstrap
                && machines.configured().stream()
                        .allMatch(
                                each ->
                                        each.cluster().isEmpty()
                                                && (each == node || each.isRunning()));
    }

    private synchronized boolean wouldMissSuccessor(Machine node) {
        return node.cluster().filter(replaced::contains).isPresent()
                && running().stream().noneMatch(pastGrace::contains);
    }

    private void found(Machine node, boolean isRestore) throws InterruptedException {
        if (isRestore && random.nextInt(5) > 0) {
            wipe(node);
        } else if (random.nextInt(5) > 0) {
            stop(node);
        }
        String[] command =
                isRestore
                        ? new String[] {
                            "restore", backups.get(random.nextInt(backups.size())).toString()
                        }
                        : new String[] {"recover", "--yes"};
        int times = 1 + random.nextInt(2);
        for (int time = 0; time < times; time++) {
            run(node, random.nextInt(4) == 0 ? random.nextInt(60) : -1, command);
        }
    }

    private void change(Machine at, String... change) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("members"));
        command.addAll(List.of(change));
        command.addAll(List.of("--wait", "0s"));
        int times = 1 + random.nextInt(2);
        for (int time = 0; time < times; time++) {
            run(
                    at,
                    random.nextInt(4) == 0 ? random.nextInt(60) : patienceMillis(),
                    command.toArray(String[]::new));
        }
    }

    /** Without a leader, a command would only wait. */
    private long patienceMillis() {
        return machines.all.stream().anyMatch(Machine::isHealthy) ? 20_000 : 500;
    }

    private void backUp(Machine at, long patienceMillis) throws InterruptedException {
        Path file = folder.resolve("backup-" + backups.size());
        if (run(at, patienceMillis, "backup", "--force", file.toString()) == 0) {
            backups.add(file);
        }
    }

    /**
     * Runs a command, and returns its exit code.
     *
     * @param patienceMillis after which it is interrupted; negative for never
     */
    private int run(Machine at, long patienceMillis, String... command)
            throws InterruptedException {
        CapturedProgram shell = at.shell();
        int[] code = {-1};
        Thread thread = new Thread(() -> code[0] = shell.run(command), "command");
        thread.start();
        thread.join(patienceMillis < 0 ? Patience.LONG.toMillis() : patienceMillis + 1);
        boolean isInterrupted = thread.isAlive();
        thread.interrupt();
        Await.until("the command ends", Patience.LONG, () -> !thread.isAlive());
        String said = shell.err().lines().reduce((first, last) -> last).orElse("");
        String outcome = isInterrupted ? "interrupted" : code[0] == 0 ? "done" : "refused";
        history.add(
                "%s: %s: %s %s"
                        .formatted(
                                at, String.join(" ", command), outcome, isInterrupted ? "" : said));
        count(command[0] + " " + outcome);
        if (!isInterrupted && shell.err().contains("internal error")) {
            violations.add(shell.err());
        }
        return code[0];
    }

    private void checkStatus(Machine at) {
        Set<String> before = running();
        CapturedProgram shell = at.shell();
        boolean isGreen = shell.run("status") == 0;
        before.retainAll(running());
        if (isGreen && before.size() > 1) {
            violations.add("a green status for %s:%n%s".formatted(before, shell.out()));
        }
    }

    /** Goes on from the last disk that has data, or else from a backup. */
    private void repair() throws InterruptedException {
        machines.all.forEach(this::stop);
        history.add("repair");
        Machine first = machines.configured().get(random.nextInt(3));
        if (run(first, -1, "recover", "--yes") != 0) {
            first.wipe();
            run(first, -1, "restore", backups.get(0).toString());
        }
        int before = holders.grants();
        first.start();
        for (Machine node : machines.configured()) {
            if (node != first) {
                node.wipe();
                node.start();
            }
        }
        Await.until(
                "the repaired cluster serves",
                Patience.LONG,
                () ->
                        holders.grants() > before
                                && holders.hasHolder()
                                && first.run("check", first.id) == 0);
    }

    private void pass(Duration time, BooleanSupplier isOver) throws InterruptedException {
        long endNanos = System.nanoTime() + time.toNanos();
        while (System.nanoTime() < endNanos && !isOver.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(50);
        }
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /** Returns the clusters of which a node runs. */
    private Set<String> running() {
        return machines.all.stream()
                .filter(Machine::isServing)
                .flatMap(node -> node.cluster().stream())
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** Notes the clusters that have been up for so long that their grace period may be over. */
    private synchronized void observe() {
        Set<String> up = running();
        upSinceNanos.keySet().retainAll(up);
        for (String cluster : up) {
            long upNanos =
                    System.nanoTime()
                            - upSinceNanos.computeIfAbsent(cluster, id -> System.nanoTime());
            if (upNanos > GRACE.minusSeconds(2).toNanos()) {
                pastGrace.add(cluster);
            }
        }
    }

    private synchronized void granted() {
        Set<String> up = running();
        if (up.size() == 1) {
            pastGrace.addAll(up);
            replaced.addAll(pastGrace);
            replaced.removeAll(up);
        }
    }

    @Override
    public void close() {
        holders.close();
        machines.close();
        violations.addAll(holders.violations);
        violations.addAll(machines.crashes);
    }
}
