package io.raftlock.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.RaftLockClient;
import io.raftlock.spring.boot.RaftLockAutoConfiguration;
import io.raftlock.test.InMemoryCluster;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.StandardEnvironment;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** The recipes of docs/develop/run-once.md, for the client and for {@code @Locked}. */
class OnceTest {
    @AutoClose private final InMemoryCluster cluster = new InMemoryCluster();

    @AutoClose
    private final AnnotationConfigApplicationContext context =
            new AnnotationConfigApplicationContext();

    private final AtomicLong nowMillis = new AtomicLong();
    private final AtomicInteger runs = new AtomicInteger();

    /** Runs once, right after the next reading of the clock. */
    private Runnable pause = () -> {};

    private Once plain;
    private LockedOnce annotated;

    @BeforeEach
    void start() {
        RaftLockClient client = cluster.newClient();
        plain = new Once(client, this::readClock);
        context.getEnvironment()
                .getPropertySources()
                .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        context.registerBean(RaftLockClient.class, () -> client);
        context.registerBean(InstantSource.class, () -> this::readClock);
        context.register(RaftLockAutoConfiguration.class, LockedOnce.class);
        context.refresh();
        annotated = context.getBean(LockedOnce.class);
    }

    private Instant readClock() {
        Instant now = Instant.ofEpochMilli(nowMillis.get());
        Runnable meanwhile = pause;
        pause = () -> {};
        meanwhile.run();
        return now;
    }

    private void pass(Duration time) {
        nowMillis.addAndGet(time.toMillis());
        cluster.advance(time);
    }

    private boolean submit(boolean isAnnotated, Runnable work) {
        return isAnnotated ? annotated.submit("7", work) : plain.submit("7", work);
    }

    private void tick(boolean isAnnotated) {
        if (isAnnotated) {
            annotated.tick(annotated.hour(), runs::incrementAndGet);
        } else {
            plain.tick(runs::incrementAndGet);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedSubmissionCanBeRetriedButNotOneThatSucceeded(boolean isAnnotated) {
        Runnable failing =
                () -> {
                    throw new ArithmeticException();
                };
        assertThatThrownBy(() -> submit(isAnnotated, failing))
                .isInstanceOf(ArithmeticException.class);

        assertThat(submit(isAnnotated, runs::incrementAndGet)).isTrue();
        assertThat(submit(isAnnotated, runs::incrementAndGet)).isFalse();
        assertThat(runs).hasValue(1);

        pass(Duration.ofMinutes(6));
        assertThat(submit(isAnnotated, runs::incrementAndGet)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateTickRunsNoPeriodTwice(boolean isAnnotated) {
        tick(isAnnotated);
        pass(Duration.ofMinutes(59));
        tick(isAnnotated);
        assertThat(runs).hasValue(1);

        pass(Duration.ofMinutes(1));
        tick(isAnnotated);
        tick(isAnnotated);
        assertThat(runs).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherDoesOneThatIsPausedUntilTheMinimumHoldHasEnded(boolean isAnnotated) {
        tick(isAnnotated);
        pause = () -> pass(Duration.ofHours(3));

        tick(isAnnotated);

        assertThat(runs).hasValue(1);
    }
}
