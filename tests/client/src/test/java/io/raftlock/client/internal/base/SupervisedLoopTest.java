package io.raftlock.client.internal.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.raftlock.client.CaughtLog;
import io.raftlock.client.SimulatedLoop;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A client whose restart fails too, as it does after a class has failed to initialize. */
class SupervisedLoopTest {
    @RegisterExtension final CaughtLog log = new CaughtLog("base.SupervisedLoop", Level.WARN);

    private final SimulatedLoop thread = new SimulatedLoop();
    private final SupervisedLoop loop = new SupervisedLoop(thread);
    private final Error failure = new OutOfMemoryError("thrown by a test");
    private boolean canRestart;

    @BeforeEach
    void start() {
        loop.start(
                () -> {
                    if (!canRestart) {
                        throw new NoClassDefFoundError("thrown by a test");
                    }
                });
    }

    private CallPromise<String> call(boolean completes) {
        CallPromise<String> promise = CallPromise.forThisThread(loop);
        loop.submit(
                promise,
                cause -> promise.fail(() -> new IllegalStateException(cause)),
                () -> {
                    if (completes) {
                        promise.complete("done");
                    }
                });
        thread.settle();
        return promise;
    }

    private void fail() {
        loop.generation().fail(failure);
        thread.settle();
    }

    @Test
    void openAndLaterCallsFailWithTheOriginalError() {
        CallPromise<String> waiting = call(false);
        fail();
        assertThatThrownBy(waiting::get).hasCause(failure);
        assertThatThrownBy(call(true)::get).hasCause(failure);
    }

    @Test
    void theObstacleIsLoggedOnceAndSoIsTheRecovery() {
        fail();
        assertThat(call(true).hasValue()).isFalse();
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("cannot restart", "OutOfMemoryError");
        assertThat(log.events().get(0).getThrowableProxy().getClassName())
                .isEqualTo(NoClassDefFoundError.class.getName());

        canRestart = true;
        loop.execute(() -> {});
        thread.settle();
        assertThat(call(true).get()).isEqualTo("done");
        assertThat(log.lines()).hasSize(2).last().asString().contains("has restarted");
    }
}
