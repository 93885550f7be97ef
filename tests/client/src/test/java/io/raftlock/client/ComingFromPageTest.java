package io.raftlock.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.harness.host.SourceTree;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The calls of this client that docs/integrations/coming-from.md has beside those of other lock
 * services.
 */
class ComingFromPageTest extends ThreadedClient {
    private static final Path PAGE = SourceTree.file("docs/integrations/coming-from.md");
    private static final Path THIS_FILE =
            Path.of("src/test/java/io/raftlock/client/ComingFromPageTest.java");

    /** The last column of a table. */
    private static final Pattern OURS = Pattern.compile("(?m)^\\|.*\\|([^|]+)\\|$");

    private static final Pattern CODE = Pattern.compile("`([^`]*\\([^`]*)`");

    private final List<String> done = new ArrayList<>();

    private void work() {
        done.add("work");
    }

    @Test
    void locksOfThreads() throws Exception {
        lock = client.lock("orders/42");
        lock.lock();
        long token = lock.fencingToken().value();
        assertThat(client.describe("orders/42").filter(held -> !held.isCached()).isPresent())
                .isTrue();
        assertThat(lock.remaining()).isPositive();
        lock.unlock();

        lock.lockWith(AcquireOptions.defaults().maxHold(Duration.ofSeconds(30)));
        lock.unlock();

        assertThat(lock.tryLock(2, TimeUnit.SECONDS)).isTrue();
        assertThat(lock.fencingToken().value()).isGreaterThan(token);
        lock.unlock();

        assertThat(
                        lock.tryLock(
                                Duration.ofSeconds(2),
                                AcquireOptions.defaults().maxHold(Duration.ofSeconds(30))))
                .isTrue();
        assertThat(client.details("orders/42")).isPresent();
        lock.unlock();
    }

    @Test
    void aLeaseThatIsLeftToExpire() {
        AcquireOptions once = AcquireOptions.defaults().minHold(Duration.ofSeconds(5));
        for (int submission = 0; submission < 2; submission++) {
            lock.tryAcquire(Duration.ZERO, once)
                    .ifPresent(
                            grant -> {
                                try (grant) {
                                    work();
                                }
                            });
        }
        assertThat(done).hasSize(1);
    }

    @Test
    void reentryWithANewLeaseAndACautiousUnlock() throws Exception {
        lock.lockWith(AcquireOptions.defaults().maxHold(Duration.ofHours(1)));
        lock.lock();
        lock.extend(Duration.ofSeconds(30));
        lock.unlock();
        lock.extend(Duration.ofMillis(100));
        awaitOnLoop(() -> !server.isHeld("k"));

        if (lock.isHeldByCurrentThread()) lock.unlock();

        assertThat(lock.tryLock(2, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void grants() throws Exception {
        lock = client.lock("orders/42");
        lock.acquire().release();
        lock.acquireAsync().get(Patience.SECONDS, TimeUnit.SECONDS).release();
        for (AcquireOptions options :
                List.of(
                        AcquireOptions.defaults().maxHold(Duration.ofMinutes(10)),
                        AcquireOptions.defaults().minHold(Duration.ofMinutes(1)))) {
            lock.tryAcquire(Duration.ZERO, options)
                    .ifPresent(
                            grant -> {
                                try (grant) {
                                    work();
                                }
                            });
        }
        assertThat(done).hasSize(2);
    }

    @Test
    void otherKinds() throws Exception {
        client.readWriteLock("prices").readLock().run(this::work);
        assertThat(client.readWriteLock("prices").name()).isEqualTo("prices");
        client.lockSet("stock/7", "orders/42").run(this::work);
        LockGrant permit = client.semaphore("printers", 3).acquire();
        assertThat(client.semaphore("printers", 3).availablePermits()).isEqualTo(2);
        permit.release();
        client.semaphore("printers", 3)
                .acquire(1, AcquireOptions.defaults().maxHold(Duration.ofSeconds(10)))
                .release();
        client.semaphore("printers", 3).resize(5);
        client.latch("imported", 3).countDown(3);
        client.latch("imported", 3).await();
        assertThat(done).hasSize(2);
    }

    @Test
    void electionsAndEvents() {
        LeaderListener listener =
                new LeaderListener() {
                    @Override
                    public void onElected(FencingToken token) {}

                    @Override
                    public void onRevoked() {}
                };
        Consumer<Optional<LockInfo>> observer = leader -> {};
        SessionListener sessionListener = new SessionListener() {};
        client.addSessionListener(sessionListener);
        client.election("scheduler").observe(observer).close();
        client.election("scheduler").campaign(listener).resign();
        LeaderTask task = token -> {};
        client.election("scheduler").lead(task).resign();
        client.election("scheduler")
                .campaign(listener, AcquireOptions.defaults().metadata("10.0.0.7:8080"))
                .resign();
        client.close();
    }

    @Test
    void thePageHasNoOtherCalls() throws IOException {
        String code = withoutBlanks(Files.readString(THIS_FILE));
        List<String> calls =
                OURS.matcher(Files.readString(PAGE))
                        .results()
                        .map(row -> row.group(1))
                        .flatMap(cell -> CODE.matcher(cell).results())
                        .map(MatchResult::group)
                        .map(call -> call.replace("`", ""))
                        .toList();
        assertThat(calls)
                .hasSizeGreaterThan(30)
                .allSatisfy(call -> assertThat(code).contains(withoutBlanks(call)));
    }

    private static String withoutBlanks(String text) {
        return text.replaceAll("\\s", "");
    }
}
