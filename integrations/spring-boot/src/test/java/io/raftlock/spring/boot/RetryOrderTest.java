package io.raftlock.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlock.client.DistributedSemaphore;
import io.raftlock.client.FencingToken;
import io.raftlock.client.LockGrant;
import io.raftlock.client.LockLostException;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.stereotype.Component;
import org.springframework.transaction.annotation.Transactional;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** The order of Spring Retry, the lock and the transaction. */
class RetryOrderTest extends LedgerTests {
    @Autowired private Attempts attempts;

    @Component("attempts")
    static class Attempts {
        private volatile LockGrant obstacle;

        @Retryable(backoff = @Backoff(1))
        @Locked(LOCK)
        @Transactional
        public void retried(Runnable work) {
            work.run();
        }

        @Retryable(
                exceptionExpression = "@attempts.clear()",
                maxAttempts = 1000,
                backoff = @Backoff(10))
        @Locked(name = LOCK, maxWait = "100ms")
        public void impatient(Runnable work) {
            work.run();
        }

        @Retryable(backoff = @Backoff(1))
        @Locked(name = "retries/job", minHold = "10m", skipIfTaken = true)
        public void job(Runnable work) {
            work.run();
        }

        @Retryable(backoff = @Backoff(1))
        @Locked(LOCK)
        public void withoutTransaction(Runnable work) {
            work.run();
        }

        @Locked(name = "retries/printers", permits = "2", maxWait = "1m")
        public void print(Runnable work) {
            work.run();
        }

        @Retryable(backoff = @Backoff(1))
        public void unlocked(Runnable work) {
            work.run();
        }

        public void blockWith(LockGrant grant) {
            obstacle = grant;
        }

        /** Called when an attempt has failed. */
        public boolean clear() {
            obstacle.close();
            return true;
        }
    }

    @EnableRetry
    static class Retries {}

    /** Returns the tokens of a first attempt that fails, and of a second. */
    private static List<FencingToken> tokensOf(Consumer<Runnable> method) {
        List<FencingToken> tokens = new ArrayList<>();
        method.accept(
                () -> {
                    tokens.add(LockedToken.current());
                    if (tokens.size() == 1) {
                        throw new ArithmeticException();
                    }
                });
        return tokens;
    }

    @Test
    void eachAttemptAcquiresTheLock() {
        assertThat(tokensOf(attempts::retried)).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aLockThatIsTakenIsTriedAgain() {
        attempts.blockWith(client.lock(LOCK).acquire());

        attempts.impatient(this::deposit);

        assertThat(balance()).isOne();
    }

    @Test
    void aTransactionThatWasRolledBackAfterALossIsRepeated() {
        AtomicBoolean isFirst = new AtomicBoolean(true);

        attempts.retried(
                () -> {
                    deposit();
                    if (isFirst.getAndSet(false)) {
                        Lease.current().expire();
                    }
                });

        assertThat(balance()).isOne();
    }

    @Test
    void aTransactionThatHasCommittedIsNotRepeated() {
        Runnable work =
                () -> {
                    deposit();
                    duringCommit(Lease.current()::expire);
                };

        assertThatThrownBy(() -> attempts.retried(work)).isInstanceOf(LockLostException.class);

        assertThat(balance()).isOne();
    }

    @Test
    void aTransactionInTheBodyIsNotRepeatedAfterItsCommit() {
        Runnable work =
                () -> {
                    transactions.executeWithoutResult(first -> deposit());
                    Lease.current().expire();
                    transactions.executeWithoutResult(second -> deposit());
                };

        assertThatThrownBy(() -> attempts.withoutTransaction(work))
                .isInstanceOf(LockLostException.class);

        assertThat(balance()).isOne();
    }

    @Test
    void successiveCallsOfOneTransactionShareAPermit() {
        DistributedSemaphore printers = client.semaphore("retries/printers", 2);

        transactions.executeWithoutResult(
                caller -> {
                    for (int call = 0; call < 3; call++) {
                        attempts.print(this::deposit);
                    }
                    assertThat(printers.availablePermits()).isOne();
                });

        assertThat(balance()).isEqualTo(3);
        assertThat(printers.availablePermits()).isEqualTo(2);
    }

    @Test
    void aMethodWithAMinimumHoldIsRetriedInsideTheLock() {
        List<FencingToken> tokens = tokensOf(attempts::job);

        assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
    }

    @Test
    void otherMethodsOfTheBeanAreRetriedAsUsual() {
        Runnable work =
                () -> {
                    deposit();
                    throw new ArithmeticException();
                };

        assertThatThrownBy(() -> attempts.unlocked(work)).isInstanceOf(ArithmeticException.class);

        assertThat(balance()).isEqualTo(3);
    }

    @Test
    void anOrderOfTheApplicationIsKept() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(RaftLockAutoConfiguration.class))
                .withUserConfiguration(Retries.class, Attempts.class)
                .withPropertyValues(TestNode.property(), "raft-lock.locked.order=0")
                .run(
                        context -> {
                            List<FencingToken> tokens =
                                    tokensOf(context.getBean(Attempts.class)::retried);
                            assertThat(tokens).hasSize(2).containsOnly(tokens.get(0));
                        });
    }
}
