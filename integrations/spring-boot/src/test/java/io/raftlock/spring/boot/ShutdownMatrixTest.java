package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlock.client.LockGrant;
import io.raftlock.client.LockInfo;
import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Await;
import io.raftlock.spring.boot.ShutdownCell.State;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.SpringVersion;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A shutdown in each {@link ShutdownCell}: the method either runs undisturbed, or not at all. */
class ShutdownMatrixTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    /** Enough for a shutdown that does not wait to get ahead of the method. */
    private static final Duration PAUSE = Duration.ofMillis(300);

    /** Shares no factor with the size of any dimension. */
    private static final int SAMPLE_STRIDE = 11;

    private static final RaftLockClient OTHER_INSTANCE =
            RaftLockClient.builder().endpoints(TestNode.endpoint()).build();

    enum Outcome {
        NOT_RUN,
        UNDISTURBED,
        STARTED_WITHOUT_ITS_NEED,
        INTERRUPTED,
        LOST_ITS_NEED,
        LOST_ITS_LOCK
    }

    private final String lock = "shutdown/" + UUID.randomUUID();
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Outcome> result = new CompletableFuture<>();

    @AfterAll
    static void closeClient() {
        OTHER_INSTANCE.close();
    }

    static Stream<ShutdownCell> sample() {
        List<ShutdownCell> all = ShutdownCell.all();
        return IntStream.range(0, all.size())
                .filter(index -> index % SAMPLE_STRIDE == 0)
                .mapToObj(all::get);
    }

    @ParameterizedTest
    @MethodSource("sample")
    void aMethodKeepsItsLockAndWhatItNeeds(ShutdownCell cell) throws Exception {
        check(cell);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("io.raftlock.spring.boot.ShutdownCell#all")
    void soItDoesInEveryCell(ShutdownCell cell) throws Exception {
        check(cell);
    }

    private void check(ShutdownCell cell) throws Exception {
        assertThat(shutDown(cell)).as("%s", cell).isIn(allowedIn(cell));
    }

    private static List<Outcome> allowedIn(ShutdownCell cell) {
        // Spring stops lifecycle beans without waiting for calls that have not begun.
        Outcome late =
                cell.need().isStopped() ? Outcome.STARTED_WITHOUT_ITS_NEED : Outcome.UNDISTURBED;
        return switch (cell.state()) {
            case RUNS -> List.of(Outcome.UNDISTURBED);
            case WAITS ->
                    cell.holder().isAwaited() && !isInterruptedBySpring(cell)
                            ? List.of(Outcome.UNDISTURBED, late)
                            : List.of(Outcome.UNDISTURBED, late, Outcome.NOT_RUN);
            case WAITS_IN_VAIN -> List.of(Outcome.NOT_RUN);
        };
    }

    /** Spring 6.1 interrupts an executor's virtual threads before it waits for them. */
    private static boolean isInterruptedBySpring(ShutdownCell cell) {
        return cell.isVirtual() && String.valueOf(SpringVersion.getVersion()).startsWith("6.1.");
    }

    /** Returns what has become of the call. */
    Outcome shutDown(ShutdownCell cell) throws Exception {
        Optional<LockGrant> blocker =
                cell.state() == State.RUNS
                        ? Optional.empty()
                        : Optional.of(OTHER_INSTANCE.lock(lock).acquire());
        ShutdownApplication application = new ShutdownApplication(cell);
        Duration timeout = cell.state() == State.WAITS_IN_VAIN ? PAUSE : BOUND;
        ConfigurableApplicationContext context =
                application.start(lock, timeout, () -> result.complete(work(application)));
        Await.until("the call runs or waits", BOUND, () -> begun.getCount() == 0 || hasWaiter());

        Thread closer = new Thread(() -> close(context));
        closer.start();
        if (cell.state() == State.WAITS) {
            boolean unused = closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
            blocker.ifPresent(LockGrant::release);
        }
        closer.join();
        blocker.ifPresent(LockGrant::close);

        Await.until("the lock is free", BOUND, () -> OTHER_INSTANCE.describe(lock).isEmpty());
        return begun.getCount() > 0
                ? Outcome.NOT_RUN
                : result.get(BOUND.toSeconds(), TimeUnit.SECONDS);
    }

    private boolean hasWaiter() {
        return OTHER_INSTANCE.describe(lock).map(LockInfo::waiters).orElse(0) > 0;
    }

    private void close(ConfigurableApplicationContext context) {
        closing.countDown();
        context.close();
        closed.countDown();
    }

    private Outcome work(ShutdownApplication application) {
        boolean wasIntact = application.isIntact();
        begun.countDown();
        try {
            closing.await();
            boolean unused = closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            return Outcome.INTERRUPTED;
        }
        if (OTHER_INSTANCE.describe(lock).isEmpty()) {
            return Outcome.LOST_ITS_LOCK;
        }
        if (!wasIntact) {
            return Outcome.STARTED_WITHOUT_ITS_NEED;
        }
        return application.isIntact() ? Outcome.UNDISTURBED : Outcome.LOST_ITS_NEED;
    }
}
