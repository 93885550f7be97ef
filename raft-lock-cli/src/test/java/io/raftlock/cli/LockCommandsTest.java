package io.raftlock.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.AcquireOptions;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LossReason;
import io.raftlock.client.QueuePosition;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.server.LocalCluster;
import io.raftlock.server.Patience;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The commands that show and free locks, against three real nodes. */
class LockCommandsTest {
    private static LocalCluster nodes;

    private final RaftLockClient billing = nodes.client("billing");
    private final RaftLockClient stock = nodes.client("stock\u001b[2J");

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        nodes = LocalCluster.in(folder).nodes(3).start();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @AfterEach
    void closeClients() {
        billing.close();
        stock.close();
    }

    private static CapturedProgram run(int exitCode, String typed) {
        CapturedProgram program = CapturedProgram.operating(nodes);
        assertThat(program.run(typed.split(" "))).as(program::err).isEqualTo(exitCode);
        return program;
    }

    private static CompletableFuture<LockGrant> queue(RaftLockClient client, String lock) {
        CompletableFuture<QueuePosition> queued = new CompletableFuture<>();
        CompletableFuture<LockGrant> grant =
                client.lock(lock)
                        .acquireAsync(AcquireOptions.defaults().onProgress(queued::complete));
        assertThat(queued).succeedsWithin(Patience.LONG);
        return grant;
    }

    @Test
    void locksAreListedAcrossPages() throws IOException {
        List<String> names = IntStream.range(0, 1_200).mapToObj(at -> "page/\u00e4" + at).toList();
        List<CompletableFuture<LockGrant>> grants =
                names.stream().map(name -> billing.lock(name).acquireAsync()).toList();
        grants.forEach(CompletableFuture::join);
        stock.lock("elsewhere").lock();

        assertThat(run(0, "locks page/ --json").json().get("locks"))
                .extracting(lock -> lock.get("name").asText())
                .containsExactlyInAnyOrderElementsOf(names);
        assertThat(run(0, "locks page/").out()).startsWith("LOCK ").hasLineCount(grants.size() + 1);
        CapturedProgram limited = run(0, "locks page/ --limit 3");
        assertThat(limited.out()).hasLineCount(4);
        assertThat(limited.err()).contains("there may be more locks");
        assertThat(run(0, "locks none/").out()).isEqualTo("no locks\n");
        assertThat(run(0, "locks none/ --json").json().get("locks")).isEmpty();
    }

    @Test
    void locksAreFilteredByAnyHoldersClientAndByAge() throws IOException {
        stock.lock("by/stock").acquire();
        stock.readWriteLock("by/both").readLock().acquire();
        billing.readWriteLock("by/both").readLock().acquire();
        billing.lock("by/billing").acquire();
        billing.lock("by/last").acquire();

        assertThat(namesIn("locks by/ --client billing"))
                .containsExactly("by/both", "by/billing", "by/last");
        assertThat(namesIn("locks by/ --client billing --limit 2"))
                .containsExactly("by/both", "by/billing");
        assertThat(run(0, "locks by/ --client billing --limit 2").err())
                .contains("there may be more");
        assertThat(namesIn("locks by/ --client nobody")).isEmpty();
        assertThat(namesIn("locks by/ --older-than 1h")).isEmpty();
        assertThat(namesIn("locks by/ --older-than 1ms")).contains("by/stock");
    }

    private static List<String> namesIn(String command) throws IOException {
        return run(0, command + " --json")
                .json()
                .get("locks")
                .valueStream()
                .map(lock -> lock.get("name").asText())
                .toList();
    }

    @Test
    void aLockShowsItsHolderAndItsWaitersInOrder() throws IOException {
        LockGrant held =
                billing.lock("one")
                        .acquire(
                                AcquireOptions.defaults()
                                        .maxHold(Duration.ofMinutes(90))
                                        .metadata("invoice 7"));
        queue(stock, "one");
        queue(billing, "one");

        List<String> lines = run(0, "lock one").out().lines().toList();
        assertThat(lines.get(0)).isEqualTo("\"one\" is held (mutex): 1 holding, 2 waiting");
        assertThat(lines.get(2))
                .containsSubsequence(
                        "holds", "" + held.token().value(), "1h", "billing", "invoice 7");
        assertThat(lines.get(3)).contains("waits 1", "stock\\u{1b}[2J");
        assertThat(lines.get(4)).containsPattern("waits 2 +- +- +- +[0-9][0-9.ms]+ +\"billing");
        assertThat(run(0, "holder one --json").json().at("/holders/0/token").textValue())
                .isEqualTo("" + held.token().value());
        assertThat(run(0, "lock unused --json").json().get("state").asText()).isEqualTo("free");
        assertThat(run(0, "graph one").out())
                .startsWith("\"one\" held by \"billing\"")
                .hasLineCount(3);
        assertThat(run(0, "graph one --json").json().at("/locks/0/waiters")).hasSize(2);
    }

    @Test
    void aForcedReleasePassesTheLockOnOnce() throws IOException {
        LockGrant hung = billing.lock("hung").acquire();
        CompletableFuture<LockGrant> next = queue(stock, "hung");
        assertThat(run(2, "release hung").err()).contains("billing", "add --force");
        assertThat(
                        CapturedProgram.operating(nodes)
                                .with("RAFT_LOCK_ADMIN_SECRET", "mistyped")
                                .run("release", "hung", "--force"))
                .isEqualTo(2);
        assertThat(hung.isHeld()).isTrue();

        assertThat(run(8, "release hung --force --grace 10m --wait 0s --reason stuck").out())
                .startsWith("not released yet");
        assertThat(hung.releaseRequested()).succeedsWithin(Patience.LONG).isEqualTo("stuck");
        String again = "release hung --force --json --token " + hung.token().value();
        assertThat(run(0, again).json().get("outcome").asText()).isEqualTo("done");
        assertThat(hung.lost()).succeedsWithin(Patience.LONG).isEqualTo(LossReason.FORCED);
        assertThat(run(0, again).json().get("outcome").asText()).isEqualTo("unchanged");
        assertThat(next.join().isHeld()).isTrue();
    }

    @Test
    void aReservationIsReleasedOnlyWithAGracePeriodAndTheFirstDeadlineIsNamed() {
        billing.lock("detached").acquire().detach(Duration.ofHours(1));
        assertThat(run(2, "release detached --force").err())
                .contains("cannot be notified", "--grace");
        run(8, "release detached --force --grace 10m --wait 0s");
        assertThat(run(8, "release detached --force --grace 50m --wait 0s").err())
                .containsPattern("the hold ends in (9|10) ?m");
        run(0, "release detached --force --grace 0s");
    }

    @Test
    void allReadersAreReleased() {
        billing.readWriteLock("shared").readLock().lock();
        stock.readWriteLock("shared").readLock().lock();
        assertThat(run(0, "lock shared").out()).contains("2 holding", "holds (read)");
        assertThat(run(0, "release shared --force").out())
                .isEqualTo("released the hold; now \"shared\" is free\n");
    }

    /** Returns holds of billing and stock that were granted together. */
    private List<LockGrant> holdsWithOneToken(String name) {
        LockGrant writer = billing.readWriteLock(name).writeLock().acquire();
        List<CompletableFuture<LockGrant>> readers = new ArrayList<>();
        for (RaftLockClient client : List.of(billing, stock)) {
            CompletableFuture<QueuePosition> queued = new CompletableFuture<>();
            readers.add(
                    client.readWriteLock(name)
                            .readLock()
                            .acquireAsync(AcquireOptions.defaults().onProgress(queued::complete)));
            assertThat(queued).succeedsWithin(Patience.LONG);
        }
        writer.release();
        List<LockGrant> holds = readers.stream().map(CompletableFuture::join).toList();
        assertThat(holds.get(0).token()).isEqualTo(holds.get(1).token());
        return holds;
    }

    @Test
    void aSharedTokenNeedsTheSessionOfItsHolder() {
        List<LockGrant> holds = holdsWithOneToken("equal");
        String release = "release equal --force --token " + holds.get(0).token().value();
        assertThat(run(2, release).err()).contains("add --session");

        run(0, release + " --session " + stock.sessionId().orElseThrow());

        assertThat(holds.get(1).lost()).succeedsWithin(Patience.LONG);
        assertThat(run(0, "lock equal").out()).contains("1 holding", "billing");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHoldIsReleasedThoughItsLockHasTooManyToList(boolean byToken) {
        List<LockGrant> crowd =
                IntStream.range(0, 2_000)
                        .mapToObj(at -> billing.readWriteLock("crowded").readLock().acquireAsync())
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();
        LockGrant late = stock.readWriteLock("crowded").readLock().acquire();
        assertThat(run(0, "lock crowded").out()).doesNotContain("stock");
        String release =
                byToken
                        ? "release crowded --force --token " + late.token().value()
                        : "release crowded --force --session " + stock.sessionId().orElseThrow();

        assertThat(run(0, release).out()).startsWith("released the hold").contains("1999 more");

        assertThat(late.lost()).succeedsWithin(Patience.LONG);
        assertThat(crowd).allMatch(LockGrant::isHeld);
        assertThat(run(0, release).out()).startsWith("nothing to do");
        crowd.stream().map(LockGrant::releaseAsync).toList().forEach(CompletableFuture::join);
    }

    @Test
    void allHoldsOfASharedTokenAreReleased() {
        holdsWithOneToken("together");
        assertThat(run(0, "release together --force").out()).endsWith("is free\n");
    }

    @Test
    void storedEntriesAreListedAndDeleted() throws IOException {
        IntStream.range(0, 250)
                .parallel()
                .forEach(at -> billing.latch("kept/latch/" + at, 3).countDown());
        billing.semaphore("kept/pool", 1).resize(4);
        billing.lock("kept/job")
                .acquire(AcquireOptions.defaults().minHold(Duration.ofHours(2)))
                .release();

        assertThat(run(0, "stored kept/ --json").json().get("entries")).hasSize(252);
        assertThat(run(0, "stored kept/ --limit 2").out().lines().toList())
                .satisfiesExactly(
                        head ->
                                assertThat(head)
                                        .containsSubsequence(
                                                "NAME", "KIND", "COUNT", "LEFT", "CLIENT"),
                        row ->
                                assertThat(row)
                                        .containsSubsequence(
                                                "kept/job", "reservation", "1h59m", "billing"),
                        row ->
                                assertThat(row)
                                        .containsSubsequence(
                                                "kept/latch/0", "latch", "2/3", "billing"));
        assertThat(
                        run(0, "stored kept/ --kind semaphore --json")
                                .json()
                                .at("/entries/0")
                                .toString())
                .isEqualTo(
                        "{\"name\":\"kept/pool\",\"kind\":\"semaphore\",\"client\":\"billing\",\"permits\":4,\"leftMillis\":null}");

        assertThat(run(2, "delete --prefix kept/").err())
                .contains("found 252 entries", "add --force");
        assertThat(run(0, "delete kept/latch/1 --kind latch --force").out())
                .isEqualTo("deleted 1 entry\n");
        assertThat(run(0, "delete kept/latch/1 --force").out()).isEqualTo("nothing to do\n");
        assertThat(
                        run(0, "delete --prefix kept/ --kind latch --force --json")
                                .json()
                                .get("deleted")
                                .asInt())
                .isEqualTo(249);
        assertThat(stock.lock("kept/job").tryLock()).isFalse();
        assertThat(run(2, "delete --prefix kept/ --force").err())
                .contains("\"kept/job\" is a reservation", "--grace");
        assertThat(run(0, "delete --prefix kept/ --force --grace 0s").out())
                .isEqualTo("deleted 2 entries\n");
        assertThat(stock.lock("kept/job").tryLock()).isTrue();
    }

    @Test
    void deletingOneKindSparesTheOtherEntriesOfItsName() throws IOException {
        billing.semaphore("twice", 1).resize(4);
        billing.lock("twice")
                .acquire(AcquireOptions.defaults().minHold(Duration.ofHours(2)))
                .release();

        assertThat(run(0, "delete twice --kind semaphore --force").err())
                .contains("is also a reservation");
        assertThat(run(0, "stored twice --limit 1 --json").json().get("entries")).hasSize(2);
        run(0, "delete twice --force --grace 0s");
        assertThat(run(0, "stored twice").out()).isEqualTo("no entries\n");
    }

    @Test
    void aListedSessionCanBeEnded() throws IOException {
        billing.lock("owned").lock();
        String id = billing.sessionId().orElseThrow().toString();
        assertThat(run(0, "sessions").out()).containsPattern(id + " .* 2m0s .* 1 +0 +\"billing\"");
        assertThat(run(0, "end-session " + id).out()).startsWith("ended session " + id);
        assertThat(stock.describe("owned")).isEmpty();
        assertThat(run(0, "sessions --json").json().findValuesAsText("id")).doesNotContain(id);
        assertThat(run(0, "end-session " + id).out()).startsWith("nothing to do");
    }

    @Test
    void aSessionWhoseJobDoesNotStopKeepsItsLockUntilTheOperatorGivesAGracePeriod()
            throws Exception {
        CompletableFuture<Void> isRunning = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Runnable job =
                () -> {
                    isRunning.complete(null);
                    mayEnd.join();
                };
        CompletableFuture<Void> ended =
                CompletableFuture.runAsync(() -> billing.lock("stuck").run(job));
        try {
            assertThat(isRunning).succeedsWithin(Patience.LONG);
            String id = billing.sessionId().orElseThrow().toString();

            assertThat(run(8, "end-session " + id + " --wait 1s --reason hangs").out())
                    .contains("has not ended yet");

            for (String typed : List.of("lock stuck", "locks stuck", "holder stuck")) {
                assertThat(run(0, typed).out()).contains("being released");
            }
            assertThat(run(0, "lock stuck --json").json().findValue("beingReleased").asBoolean())
                    .isTrue();
            assertThat(run(0, "sessions").out()).containsPattern(id + " .*, ending");
            assertThat(stock.describe("stuck").orElseThrow().isBeingReleased()).isTrue();
            assertThat(stock.details("stuck").orElseThrow().holders().get(0).isBeingReleased())
                    .isTrue();

            run(0, "end-session " + id + " --grace 0s");
            assertThat(stock.describe("stuck")).isEmpty();
        } finally {
            mayEnd.complete(null);
        }
        assertThat(ended).failsWithin(Patience.LONG);
    }

    @Test
    void aWatchFollowsALockThroughLeadershipTransfers() throws IOException {
        LockGrant held = billing.lock("seen").acquire();
        CapturedProgram watch = CapturedProgram.operating(nodes);
        CompletableFuture<Integer> ended = watch.start("watch", "seen", "--until-free");
        Await.until("the first line", Patience.LONG, () -> watch.out().contains("billing"));

        String first = leader();
        assertThat(run(0, "transfer " + first).out()).startsWith("nothing to do");
        assertThat(run(0, "transfer --json").json().get("leader").asText())
                .isNotEqualTo(first)
                .isEqualTo(leader());
        assertThat(run(0, "check " + first + " --wait 60s --json").json().get("ok").asBoolean())
                .isTrue();
        run(0, "transfer " + first);
        assertThat(leader()).isEqualTo(first);

        held.release();
        assertThat(ended.join()).isZero();
        assertThat(watch.out()).hasLineCount(2).endsWith("\"seen\" is free\n");
        assertThat(run(0, "watch seen --until-free --json").out())
                .hasLineCount(1)
                .contains("\"time\":");
    }

    private static String leader() throws IOException {
        return run(0, "status --wait 60s --json").json().get("leader").asText();
    }

    @Test
    void aBackupIsRestoredAndRecoveredWithNothingButJsonOnTheOutput(@TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("backup");
        // The shared cluster may have granted leases that outlast the default grace period.
        try (LocalCluster fresh = LocalCluster.in(folder).start()) {
            CapturedProgram backup = CapturedProgram.operating(fresh);
            assertThat(backup.run("backup", "--json", file.toString())).as(backup::err).isZero();
            assertThat(backup.json().get("bytes").asLong()).isEqualTo(Files.size(file));
        }
        Path config =
                Files.writeString(
                        folder.resolve("node.yaml"),
                        "{node-id: n1, data-dir: %s, members: [{id: n1, raft: '%s', client: '%s'}]}"
                                .formatted(
                                        folder.resolve("data"),
                                        TestPorts.unusedAddress(),
                                        TestPorts.unusedAddress()));
        assertThat(
                        run(
                                        0,
                                        "restore "
                                                + file
                                                + " --ignore-backup-members --json --config "
                                                + config)
                                .json()
                                .get("outcome")
                                .asText())
                .isEqualTo("founded");
        assertThat(
                        Path.of(
                                run(0, "recover --yes --json --config " + config)
                                        .json()
                                        .get("oldDataDir")
                                        .asText()))
                .isDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "release x --force --grace 99999h, at most ten years",
        "locks --limit 0, expected at least 1",
        "graph --dot --json, expected one of them",
        "end-session billing, expected an id",
        "delete --force, either NAME or --prefix",
        "delete x --prefix x --force, either NAME or --prefix",
        "stored --kind mutex, expected one of latch",
        "watch x --interval 0s, expected at least 10ms",
        "transfer n9, expected one of n1",
        "lock, raft-lock lock --help"
    })
    void mistakesAreExplained(String typed, String message) {
        CapturedProgram program = run(2, typed);
        assertThat(program.err()).contains(message);
        assertThat(program.out()).isEmpty();
    }

    @Test
    void aReasonThatDoesNotFitIsRefused() {
        assertThat(run(2, "release x --force --reason " + "y".repeat(5_000)).err())
                .contains("--reason: found 5000 bytes");
    }
}
