package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The examples in the client's reference and how-to guides, exactly as they appear there. */
class ClientPageTest extends ThreadedClient {
    private static final Path THIS_FILE =
            Path.of("src/test/java/io/raftlock/client/ClientPageTest.java");
    private static final Path REACTOR =
            SourceTree.file("examples/src/test/java/io/raftlock/examples/CancelledChainTest.java");
    private static final Pattern EXAMPLE = Pattern.compile("(?s)```java\n(.*?)```");

    private final BlockingQueue<String> done = new LinkedBlockingQueue<>();
    private final Scheduler scheduler = new Scheduler();
    private final Transactions transactions = new Transactions();
    private final Part server = new Part("server");
    private final Part database = new Part("database");

    private void work() {
        done.add("work");
    }

    private void load() {
        done.add("load");
    }

    private void print() {
        done.add("print");
    }

    private void store() {
        done.add("store");
    }

    private void store(FencingToken token) {
        assertThat(token.value()).isPositive();
        store();
    }

    private static CompletableFuture<String> storeAsync(FencingToken token) {
        return CompletableFuture.supplyAsync(() -> "token " + token.value());
    }

    private boolean isHeld(String name) {
        try {
            return onLoop(() -> cluster.server.isHeld(name));
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    private final class Scheduler {
        void start(FencingToken token) {
            assertThat(token.value()).isPositive();
            done.add("start");
        }

        void stop() {
            done.add("stop");
        }
    }

    private final class Transactions {
        void execute(Runnable work) {
            work.run();
            done.add(isHeld("k") ? "commit" : "too late");
        }
    }

    private final class Part {
        private final String name;

        Part(String name) {
            this.name = name;
        }

        void stop() {
            done.add(name);
        }

        void close() {
            done.add(name);
        }
    }

    @Test
    void anAsynchronousTaskRunsUnderTheLock() {
        CompletableFuture<String> stored = lock.runAsync(grant -> storeAsync(grant.token()));
        assertThat(stored.join()).startsWith("token ");
        assertThat(isHeld("k")).isFalse();
    }

    @Test
    void aTaskRunsUntilItsCandidateResigns() throws Exception {
        Candidate candidate =
                client.election("scheduler")
                        .lead(
                                token -> {
                                    while (!Thread.currentThread().isInterrupted()) {
                                        store(token);
                                    }
                                });
        awaitOnLoop(() -> !done.isEmpty());
        candidate.resign();
        assertThat(isHeld("scheduler")).isFalse();
    }

    @Test
    void theClientSeesItsOwnReleaseWithoutWaitingForIt() {
        AcquireOptions quick = AcquireOptions.defaults().asyncRelease(true);
        try (LockGrant grant = client.lock("orders/42").acquire(quick)) {
            store(grant.token());
        }
        assertThat(client.describe("orders/42")).isEmpty();
    }

    @Test
    void aJobRunsOnceInItsTime() {
        for (int machine = 0; machine < 2; machine++) {
            AcquireOptions hourly = AcquireOptions.defaults().minHold(Duration.ofMinutes(50));
            lock.tryAcquire(Duration.ZERO, hourly)
                    .ifPresent(
                            grant -> {
                                work();
                                grant.release();
                            });
        }
        assertThat(done).containsExactly("work");
    }

    @Test
    void aCachedLockStaysAfterItsRelease() {
        AcquireOptions cached = AcquireOptions.defaults().cacheFor(Duration.ofSeconds(5));
        try (LockGrant grant = client.lock("partitions/7").acquire(cached)) {
            store(grant.token());
        }
        assertThat(isHeld("partitions/7")).isTrue();
    }

    @Test
    void aLockForLocalHandOffStaysAfterItsRelease() {
        AcquireOptions hot =
                AcquireOptions.defaults()
                        .cacheFor(Duration.ofSeconds(1))
                        .localHandOff(16, Duration.ofMillis(50));
        try (LockGrant grant = client.lock("stock/7").acquire(hot)) {
            store(grant.token());
        }
        assertThat(isHeld("stock/7")).isTrue();
    }

    @Test
    void aDetachedHoldIsTakenUpByItsText() {
        String text = lock.acquire().detach(Duration.ofHours(8)).toText();
        Optional<LockGrant> taken = client.takeUp(DetachedHold.parse(text));
        assertThat(taken.orElseThrow().isHeld()).isTrue();
    }

    @Test
    void whileTheClusterAnswersALocalLockIsARealOne() {
        lock.lockWith(AcquireOptions.defaults().whenUnavailable(UnavailablePolicy.LOCAL));
        assertThat(lock.fencingToken().value()).isPositive();
        lock.unlock();
    }

    @Test
    void severalLocksAreOne() {
        client.lockSet("stock/7", "orders/42").run(() -> work());
        assertThat(done).containsExactly("work");
    }

    @Test
    void aLatchOpensAfterItsCount() throws Exception {
        DistributedLatch imported = client.latch("import/2026-12-21", 3);
        imported.countDown();
        boolean isDone = imported.await(Duration.ofMillis(100));
        assertThat(isDone).isFalse();
        assertThat(imported.countDown(2)).isZero();
    }

    @Test
    void manyKeysShareAFewLocks() {
        StripedLock customers = client.striped("customers", 64);
        customers.get("Zoë").run(() -> work());
        assertThat(customers.get("Zoë").name()).isEqualTo("customers#42");
        assertThat(done).containsExactly("work");
    }

    @Test
    void aLeaderStartsAndStops() throws Exception {
        Candidate candidate =
                client.election("scheduler")
                        .campaign(
                                new LeaderListener() {
                                    @Override
                                    public void onElected(FencingToken token) {
                                        scheduler.start(token);
                                    }

                                    @Override
                                    public void onRevoked() {
                                        scheduler.stop();
                                    }
                                });
        assertThat(done.poll(Patience.SECONDS, TimeUnit.SECONDS)).isEqualTo("start");
        candidate.resign();
        assertThat(done).containsExactly("stop");
    }

    @Test
    void theLockIsReleasedAfterTheCommit() {
        lock.run(() -> transactions.execute(() -> store(lock.fencingToken())));
        assertThat(done).containsExactly("store", "commit");
    }

    @Test
    void holdersFinishBeforeTheirResourcesAreClosed() throws Exception {
        LockGrant held = lock.acquire();
        FutureTask<Void> holder =
                inThread(
                        () -> {
                            workUntilRefused();
                            assertThat(held.isHeld()).isTrue();
                            done.add("holder");
                            held.release();
                            return null;
                        });
        server.stop(); // accepts no more requests
        client.close(Duration.ofSeconds(20)); // waits until all locks are released
        database.close(); // is needed until then
        holder.get();
        assertThat(done).containsExactly("server", "holder", "database");
    }

    private void workUntilRefused() {
        try {
            while (true) {
                client.lock("other").run(() -> {});
            }
        } catch (IllegalStateException closing) {
            assertThat(closing).hasMessageContaining("closed");
        }
    }

    @Test
    void holdsCanHaveAnEnd() {
        lock.lockWith(AcquireOptions.defaults().maxHold(Duration.ofSeconds(30)));
        lock.extend(Duration.ofSeconds(30));
        assertThat(lock.remaining()).isPositive();
        lock.unlock();
    }

    @Test
    @SuppressWarnings("try") // the permits are there to be closed
    void readersAndSemaphoresShare() {
        DistributedReadWriteLock prices = client.readWriteLock("prices");
        prices.readLock().run(() -> load());
        prices.writeLock().run(() -> store());
        DistributedSemaphore printers = client.semaphore("printers", 3);
        printers.run(() -> print());
        try (LockGrant two = printers.acquire(2)) {
            print();
        }
        assertThat(done).containsExactly("load", "store", "print", "print");
    }

    /** The consumer tests and {@link FencingRecipesTest} run the examples above these headings. */
    @ParameterizedTest
    @CsvSource({
        "docs/develop/client.md, ## Asynchronous code",
        "docs/develop/client-failures.md, ## Fail fast during an outage",
        "docs/develop/client-tuning.md, ## Async release",
        "docs/develop/fencing.md, ## Commit before you release",
        "docs/develop/leader-election.md, ## Start and stop work with a listener",
        "docs/develop/lock-types.md, ## Lock sets"
    })
    void theExamplesOfAPageAreTested(String name, String firstHeading) throws IOException {
        String code = codeOf(Files.readString(THIS_FILE)) + codeOf(Files.readString(REACTOR));
        String page = Files.readString(SourceTree.file(name));
        List<String> examples =
                EXAMPLE.matcher(page.substring(page.indexOf(firstHeading)))
                        .results()
                        .map(example -> codeOf(example.group(1)))
                        .toList();
        assertThat(examples).isNotEmpty().allMatch(code::contains);
    }

    private static String codeOf(String text) {
        return text.replaceAll("//[^\n]*", "").replaceAll("\\s", "");
    }
}
